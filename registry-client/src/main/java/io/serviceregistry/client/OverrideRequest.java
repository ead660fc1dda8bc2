package io.serviceregistry.client;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A request to set a status override, for example for maintenance or draining. The scope may have no instances yet: the override also
 * applies to instances that register later.
 *
 * @param scope the instance, service or zone to override
 * @param status DRAINING, OUT_OF_SERVICE or DOWN
 * @param reason a human-readable reason, at most 255 bytes
 * @param owner the person or team responsible for the override, at most 128 bytes
 * @param expiresAfter the registry time until the override expires, at most 30 days, or null for no expiry
 */
public record OverrideRequest(
        OverrideScope scope,
        EffectiveStatus status,
        String reason,
        String owner,
        @Nullable Duration expiresAfter) {

    public OverrideRequest {
        Objects.requireNonNull(scope, "scope");
        Objects.requireNonNull(status, "status");
        Objects.requireNonNull(reason, "reason");
        Objects.requireNonNull(owner, "owner");
        if (expiresAfter != null && expiresAfter.toMillis() <= 0) {
            throw new IllegalArgumentException("expiresAfter: " + expiresAfter + " (expected: >= 1 ms)");
        }
    }

    /** Creates a request to override the status of one instance until the override is removed. */
    public OverrideRequest(InstanceKey key, EffectiveStatus status, String reason, String owner) {
        this(OverrideScope.instance(key), status, reason, owner, null);
    }
}
