package io.serviceregistry.node.core.catalog;

import org.jspecify.annotations.Nullable;

/**
 * An instance as returned to readers, together with its status override and self-preservation state.
 *
 * @param override the status override in effect, or null if there is none
 * @param preserved true if the instance expired in a mass expiry and self-preservation is retaining it
 */
public record InstanceView(Instance instance, @Nullable StatusOverride override, boolean preserved) {
    public EffectiveStatus status() {
        return EffectiveStatus.of(instance, override);
    }

    /** Returns this view as it would be if no share drained the instance. */
    public InstanceView ignoringShares() {
        return StatusOverride.NO_SHARE.equals(override) ? new InstanceView(instance, null, preserved) : this;
    }

    /** Returns true if both consist of the same objects. This is cheaper than {@link #equals}, and implies it. */
    @SuppressWarnings("ReferenceEquality")
    public boolean isIdenticalTo(InstanceView other) {
        return instance == other.instance && override == other.override && preserved == other.preserved;
    }

    /**
     * Returns true if queries for healthy instances should include this one. Self-preservation ignores only the lease expiry: an instance
     * that is draining, down or taken out of service by an operator stays excluded.
     */
    public boolean isOffered() {
        return (preserved ? EffectiveStatus.ignoringExpiry(instance, override) : status()).healthy();
    }

    /**
     * Returns true if the instance is healthy and has a valid lease. An instance that is only {@linkplain #isOffered offered} may be dead, so
     * use this test for any decision that takes calls away from other instances.
     */
    public boolean isKnownAlive() {
        return status().healthy();
    }

    /** Returns true if the instance is healthy, or would be with a valid lease. */
    public boolean isReady() {
        return EffectiveStatus.ignoringExpiry(instance, override).healthy();
    }
}
