package io.serviceregistry.client;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Selects the cluster that {@link RegistryClient#discovery} reads. A node serves a remote cluster from its mirror, without contacting it.
 *
 * @param name the name of a remote cluster or the id of the local one, or empty if no cluster is named
 * @param minHealthy with failover, the number of healthy matching instances that a cluster needs in order to be chosen; otherwise 0
 */
public record ClusterChoice(String name, int minHealthy) {

    /** The default: the cluster to which the client connects, or the home of the namespace if it has one. */
    public static final ClusterChoice DEFAULT = new ClusterChoice("", 0);

    private static final int MAX_MIN_HEALTHY = 100_000;

    public ClusterChoice {
        Objects.requireNonNull(name, "name");
        if (minHealthy != 0) {
            requireInRange(minHealthy);
            if (!name.isEmpty()) {
                throw new IllegalArgumentException("cluster: " + name + " (expected: a cluster or failover, not both)");
            }
        }
    }

    /** Returns the choice of one cluster, by the name of a remote or the id of the local cluster. An empty name means {@link #DEFAULT}. */
    public static ClusterChoice named(String name) {
        return new ClusterChoice(name, 0);
    }

    /**
     * Returns the choice of the first of these groups that has at least {@code minHealthy} healthy matching instances: the local instances
     * with a valid lease, those of each fresh mirror in the configured order, the same clusters including the instances that
     * self-preservation retains, and each stale mirror. A group with only expired instances is never preferred to an earlier one with a live
     * instance. If none has enough, the first with any healthy instance is chosen. Groups are never merged.
     *
     * <p>A cluster of a release without federation has no remotes, so its own instances are returned.
     *
     * @throws IllegalArgumentException unless {@code minHealthy} is between 1 and 100,000
     */
    public static ClusterChoice failover(int minHealthy) {
        requireInRange(minHealthy);
        return new ClusterChoice("", minHealthy);
    }

    /** Returns true if this choice names one cluster. */
    public boolean isNamed() {
        return !name.isEmpty();
    }

    /** Returns true if this choice requests failover. */
    public boolean isFailover() {
        return minHealthy > 0;
    }

    // Written out, because the first call of a generated equals or hashCode takes the JVM over 10 ms.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ClusterChoice that && name.equals(that.name) && minHealthy == that.minHealthy;
    }

    @Override
    public int hashCode() {
        return 31 * name.hashCode() + minHealthy;
    }

    private static void requireInRange(int minHealthy) {
        if (minHealthy < 1 || minHealthy > MAX_MIN_HEALTHY) {
            throw new IllegalArgumentException("minHealthy: " + minHealthy + " (expected: 1.." + MAX_MIN_HEALTHY + ')');
        }
    }
}
