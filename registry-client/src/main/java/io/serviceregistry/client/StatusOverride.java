package io.serviceregistry.client;

import java.util.Objects;

/**
 * A status that an operator has imposed on an instance, a service or a zone, for example for maintenance. It survives re-registration, can
 * only lower the effective status, and never hides an expired lease.
 *
 * @param scope the instance, service or zone that is overridden. It is the instance if a share or another {@link InstanceSelection}
 *     drains it
 * @param status the imposed status: DRAINING, OUT_OF_SERVICE or DOWN
 * @param reason a human-readable reason
 * @param owner the person or team responsible for the override
 * @param expiresAtMillis the registry time at which the override expires, or 0 if it never does
 * @param setBy the authenticated caller that set the override, or empty if none was recorded
 */
public record StatusOverride(
        OverrideScope scope, EffectiveStatus status, String reason, String owner, long expiresAtMillis, String setBy) {
    public StatusOverride {
        Objects.requireNonNull(scope, "scope");
        Objects.requireNonNull(status, "status");
        Objects.requireNonNull(reason, "reason");
        Objects.requireNonNull(owner, "owner");
        Objects.requireNonNull(setBy, "setBy");
    }
}
