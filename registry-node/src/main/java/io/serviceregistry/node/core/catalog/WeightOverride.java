package io.serviceregistry.node.core.catalog;

import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.HeapSize;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A weight that an operator sets for all current and future instances in a scope, such as for a canary.
 *
 * @param expiresAtMillis the expiry in registry time, or {@link StatusOverride#NEVER}
 * @param share the share from which the leader derives the weight, or null if the weight is fixed
 * @param setBy the authenticated caller that set the override, or empty if none was recorded
 */
public record WeightOverride(
        WeightScope scope,
        int weight,
        String reason,
        String owner,
        long expiresAtMillis,
        @Nullable Share share,
        String setBy)
        implements Fingerprint.Part {
    /**
     * A share of the calls of a service. The shares of none and of all calls have no weight: they only drain instances.
     *
     * @param basisPoints the share in hundredths of a percent
     * @param restFactor multiplies the weights that no share decides, for an exact share or a cheaper correction. For the share of all calls, 0
     *     drains the instances without a share
     */
    public record Share(int basisPoints, int restFactor) implements Fingerprint.Part {
        public static final int ALL = 10_000;

        public double percent() {
            return basisPoints / 100.0;
        }

        @Override
        public void addTo(Fingerprint fingerprint) {
            fingerprint.add(basisPoints).add(restFactor);
        }
    }

    public WeightOverride(WeightScope scope, int weight, String reason, String owner, long expiresAtMillis) {
        this(scope, weight, reason, owner, expiresAtMillis, null, "");
    }

    public WeightOverride withSetBy(String author) {
        return new WeightOverride(scope, weight, reason, owner, expiresAtMillis, share, author);
    }

    public boolean hasShare(int basisPoints) {
        return share != null && share.basisPoints() == basisPoints;
    }

    /** Returns true if the override has a share of some, but not all calls. */
    public boolean hasPartialShare() {
        return share != null && !hasShare(0) && !hasShare(Share.ALL);
    }

    /** Returns a copy of this share with other derived values. */
    public WeightOverride corrected(int newWeight, int restFactor) {
        return new WeightOverride(
                scope,
                newWeight,
                reason,
                owner,
                expiresAtMillis,
                new Share(Objects.requireNonNull(share).basisPoints(), restFactor),
                setBy);
    }

    /** Returns the instances that a change of this override may affect. A share also affects those outside its scope. */
    public OverrideScope affected() {
        return share == null ? scope.enclosing() : OverrideScope.of(scope.service());
    }

    public boolean isExpiredAt(long nowMillis) {
        return expiresAtMillis != StatusOverride.NEVER && expiresAtMillis <= nowMillis;
    }

    /** Returns the estimated heap of this override. */
    public long heapBytes() {
        return 176
                + HeapSize.of(scope.service())
                + HeapSize.of(scope.instanceId())
                + StoredSelector.heapBytes(scope.selector())
                + (share == null ? 0 : 256)
                + HeapSize.of(reason)
                + HeapSize.of(owner)
                + HeapSize.of(setBy);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(scope).add(weight).add(reason).add(owner).add(expiresAtMillis);
        if (share != null) {
            fingerprint.add(share);
        }
        if (!setBy.isEmpty()) {
            fingerprint.add(setBy);
        }
    }
}
