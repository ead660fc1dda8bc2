package io.serviceregistry.client;

import java.util.Objects;

/**
 * A status that an operator has imposed on an instance, a service or a zone, for example for maintenance. It survives re-registration, can
 * only lower the effective status, and never hides an expired lease.
 *
 * @param scope the instance, service or zone that is overridden. It is the instance if a share or another {@link InstanceSelection}
 *     drains it; see {@link RegistryClient#listDrains}
 * @param status the imposed status: DRAINING, OUT_OF_SERVICE or DOWN
 * @param reason a human-readable reason
 * @param owner the person or team responsible for the override
 * @param expiresAtMillis the registry time at which the override expires, or 0 if it never does
 */
public record StatusOverride(
        OverrideScope scope, EffectiveStatus status, String reason, String owner, long expiresAtMillis) {
    private static final RecordAttachments<String> SET_BY = new RecordAttachments<>();

    public StatusOverride {
        Objects.requireNonNull(scope, "scope");
        Objects.requireNonNull(status, "status");
        Objects.requireNonNull(reason, "reason");
        Objects.requireNonNull(owner, "owner");
    }

    /** Returns the authenticated caller that set the override, or an empty string if none was recorded. {@code equals} ignores it. */
    public String setBy() {
        return SET_BY.getOrDefault(this, "");
    }

    /** Returns a copy with the given {@link #setBy}. */
    public StatusOverride withSetBy(String name) {
        return SET_BY.with(new StatusOverride(scope, status, reason, owner, expiresAtMillis), name, "");
    }
}
