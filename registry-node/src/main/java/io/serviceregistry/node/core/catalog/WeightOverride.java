package io.serviceregistry.node.core.catalog;

import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.HeapSize;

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

    /** Returns the estimated heap of this override. A selector is also kept in parsed form, with a string for each value. */
    public long heapBytes() {
        return 176
                + HeapSize.of(scope.service())
                + HeapSize.of(scope.instanceId())
                + 48 * HeapSize.of(scope.selector())
                + HeapSize.of(reason)
                + HeapSize.of(owner);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(scope).add(weight).add(reason).add(owner).add(expiresAtMillis);
    }
}
