package io.serviceregistry.node.core.catalog;

import org.jspecify.annotations.Nullable;

/**
 * An instance as returned to readers, together with its status override and self-preservation state.
 *
 * @param override the status override in effect, or null if there is none
 * @param preserved true if the instance expired in a mass expiry and self-preservation is retaining it
 * @param standby true if the instance is {@linkplain #isRetained retained}, but gets no calls because a live instance matches the same
 *     query. It depends on the query, so it is false in the views that the state and the change feed return
 */
public record InstanceView(Instance instance, @Nullable StatusOverride override, boolean preserved, boolean standby) {
    public InstanceView(Instance instance, @Nullable StatusOverride override, boolean preserved) {
        this(instance, override, preserved, false);
    }

    /** Returns this instance as a query shows it, given whether the query matches a {@linkplain #isKnownAlive live} one. */
    public InstanceView besideLive(boolean anyLive) {
        return anyLive && isRetained() ? new InstanceView(instance, override, true, true) : this;
    }

    public EffectiveStatus status() {
        return EffectiveStatus.of(instance, override);
    }

    /** Returns this view as it would be if no share drained the instance. */
    public InstanceView ignoringShares() {
        return StatusOverride.NO_SHARE.equals(override) ? new InstanceView(instance, null, preserved, standby) : this;
    }

    /** Returns true if both consist of the same objects. This is cheaper than {@link #equals}, and implies it. */
    @SuppressWarnings("ReferenceEquality")
    public boolean isIdenticalTo(InstanceView other) {
        return instance == other.instance
                && override == other.override
                && preserved == other.preserved
                && standby == other.standby;
    }

    /**
     * Returns true if the instance is live, or is retained and not on standby. Self-preservation ignores only the lease expiry: an instance
     * that is draining, down or taken out of service by an operator stays excluded.
     */
    public boolean isOffered() {
        return preserved ? !standby && isReady() : isKnownAlive();
    }

    /** Returns true if self-preservation retains the instance, and it would be healthy with a valid lease. */
    public boolean isRetained() {
        return preserved && isReady();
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
