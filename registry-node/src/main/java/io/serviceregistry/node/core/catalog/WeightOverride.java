package io.serviceregistry.node.core.catalog;

import io.serviceregistry.node.core.common.Fingerprint;

/**
 * A weight that an operator sets for all current and future instances in a scope, such as for a canary.
 *
 * @param expiresAtMillis the expiry in registry time, or {@link StatusOverride#NEVER}
 */
public record WeightOverride(WeightScope scope, int weight, String reason, String owner, long expiresAtMillis)
        implements Fingerprint.Part {
    public boolean isExpiredAt(long nowMillis) {
        return expiresAtMillis != StatusOverride.NEVER && expiresAtMillis <= nowMillis;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(scope).add(weight).add(reason).add(owner).add(expiresAtMillis);
    }
}
