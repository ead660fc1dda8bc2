package io.serviceregistry.node.replication;

import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * The feature levels that a node accepts.
 *
 * @param highest the highest level that its version supports
 * @param holds true if only an operator may raise the level
 */
public record FeatureLevelSupport(int highest, boolean holds) {
    /** How long a node runs before it lets the level rise. Until then, an upgrade can be rolled back. */
    public static final Duration ROLLBACK_PERIOD = Duration.ofDays(1);

    /**
     * Returns the levels of a node that starts now, and holds the level for the given period. The period is not stored, because the
     * node cannot know whether it was rolled back between two runs.
     */
    public static Supplier<FeatureLevelSupport> holdingFor(Duration period, int highest, Clock clock) {
        long startNanos = clock.monotonicNanos();
        return () -> new FeatureLevelSupport(highest, clock.monotonicNanos() - startNanos < period.toNanos());
    }

    /** Returns the level to which a leader may raise the given one on its own. A new cluster has no version to roll back to. */
    public int automaticLimit(int current) {
        return holds && current > FeatureLevel.FIRST ? current : highest;
    }
}
