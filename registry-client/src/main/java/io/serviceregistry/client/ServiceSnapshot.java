package io.serviceregistry.client;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** An immutable snapshot of the instances in a {@link ServiceView}. */
public final class ServiceSnapshot {

    /** The origin of the instances in a snapshot. */
    public enum Source {
        /** No data has been loaded yet. The snapshot is empty, but the service may still have instances. */
        NONE,
        /** The instances are those that the registry had at the snapshot's revision. */
        REGISTRY,
        /**
         * The snapshot retains instances that the registry no longer lists but never reported as removed. This happens if a cluster was
         * rebuilt or restored and the instances have not re-registered yet.
         */
        KEPT,
        /** The instances come from the cache file of an earlier process, because the registry has not been reached yet. */
        CACHE,
        /**
         * The instances are the fallback addresses of the query, because the registry has not been reached yet and there is no cache file.
         */
        FALLBACK
    }

    /** The empty snapshot of a view that has not loaded any data. */
    public static final ServiceSnapshot NONE = new ServiceSnapshot(Source.NONE, 0, List.of(), null, null);

    private final Source source;
    private final long revision;
    private final List<Instance> all;
    private final List<Instance> healthy;
    private final @Nullable EmptyReason noneHealthy;
    private final @Nullable Instant savedAt;
    private final String cluster;

    private ServiceSnapshot(
            Source source,
            long revision,
            List<Instance> all,
            @Nullable EmptyReason noneHealthy,
            @Nullable Instant savedAt) {
        this(source, revision, all, noneHealthy, savedAt, "");
    }

    private ServiceSnapshot(
            Source source,
            long revision,
            List<Instance> all,
            @Nullable EmptyReason noneHealthy,
            @Nullable Instant savedAt,
            String cluster) {
        this.cluster = cluster;
        this.source = source;
        this.revision = revision;
        this.all = List.copyOf(all);
        this.healthy = healthyOf(this.all);
        this.noneHealthy = noneHealthy;
        this.savedAt = savedAt;
    }

    /**
     * Returns a snapshot of instances that were received from the registry.
     *
     * @param revision the revision of the registry state
     * @param all the instances in any status, sorted by id
     * @param whyNone the reason why there are no instances; used only if {@code all} is empty
     */
    public static ServiceSnapshot registry(long revision, List<Instance> all, EmptyReason whyNone) {
        Objects.requireNonNull(whyNone, "whyNone");
        return new ServiceSnapshot(Source.REGISTRY, revision, all, whyNoneHealthy(all, whyNone), null);
    }

    /** Returns a snapshot of instances from a cache file that was written at {@code savedAt}, by the local wall clock. */
    public static ServiceSnapshot cache(long revision, List<Instance> all, Instant savedAt) {
        Objects.requireNonNull(savedAt, "savedAt");
        return new ServiceSnapshot(
                Source.CACHE, revision, all, whyNoneHealthy(all, EmptyReason.NO_SUCH_SERVICE), savedAt);
    }

    /** Returns a snapshot of instances that were built from fallback addresses. */
    public static ServiceSnapshot fallback(List<Instance> all) {
        return new ServiceSnapshot(Source.FALLBACK, 0, all, whyNoneHealthy(all, EmptyReason.NO_SUCH_SERVICE), null);
    }

    /** Returns a copy of this snapshot with the source {@link Source#KEPT}. */
    public ServiceSnapshot kept() {
        return new ServiceSnapshot(Source.KEPT, revision, all, noneHealthy, savedAt, cluster);
    }

    /** Returns a copy of this snapshot whose instances belong to the given cluster. */
    public ServiceSnapshot withCluster(String cluster) {
        return new ServiceSnapshot(
                source, revision, all, noneHealthy, savedAt, Objects.requireNonNull(cluster, "cluster"));
    }

    /** Returns the cluster of the instances and the revision, as in {@link ClusterResult#cluster}, or an empty string if it is unknown. */
    public String cluster() {
        return cluster;
    }

    /** Returns the origin of the instances in this snapshot. */
    public Source source() {
        return source;
    }

    /** Returns the registry revision of this snapshot, or 0 if it is not based on data from the registry. */
    public long revision() {
        return revision;
    }

    /** Returns the instances that should receive requests, sorted by id. */
    public List<Instance> healthy() {
        return healthy;
    }

    /** Returns all instances that match the query, in any status, sorted by id. */
    public List<Instance> all() {
        return all;
    }

    /** Returns the reason why no instance is healthy, or empty if one is healthy or the reason is unknown. */
    public Optional<EmptyReason> whyNoneHealthy() {
        return Optional.ofNullable(noneHealthy);
    }

    /**
     * Returns when the cache file was written, by the local wall clock. Present only for {@link Source#CACHE}, and for a
     * {@link Source#KEPT} snapshot derived from one.
     */
    public Optional<Instant> savedAt() {
        return Optional.ofNullable(savedAt);
    }

    /** Returns a summary for logs, with instance counts instead of the instances. */
    @Override
    public String toString() {
        return "ServiceSnapshot[source=" + source + ", revision=" + revision + ", healthy=" + healthy.size() + ", all="
                + all.size() + ", whyNoneHealthy=" + noneHealthy + ']';
    }

    /** Applies the traffic rule again, because a snapshot can combine instances from several states of the registry. */
    private static List<Instance> healthyOf(List<Instance> all) {
        List<Instance> healthy =
                all.stream().filter(ServiceSnapshot::isLiveOrRetained).toList();
        if (healthy.stream().noneMatch(Instance::held)) {
            return healthy;
        }
        Set<String> withLive = healthy.stream()
                .filter(each -> !each.held())
                .map(each -> each.key().service())
                .collect(Collectors.toSet());
        return healthy.stream()
                .filter(each -> !each.held() || !withLive.contains(each.key().service()))
                .toList();
    }

    private static boolean isLiveOrRetained(Instance instance) {
        return instance.healthy() || instance.retained();
    }

    /** Computes the reason for having no healthy instance in the same way as {@code DiscoveryOperations.whyEmpty} on the server. */
    private static @Nullable EmptyReason whyNoneHealthy(List<Instance> all, EmptyReason whyNone) {
        if (all.isEmpty()) {
            return whyNone;
        }
        if (all.stream().anyMatch(ServiceSnapshot::isLiveOrRetained)) {
            return null;
        }
        List<EffectiveStatus> alive = all.stream()
                .map(Instance::status)
                .filter(status -> status != EffectiveStatus.LAPSED)
                .toList();
        if (alive.isEmpty()) {
            return EmptyReason.ALL_LAPSED;
        }
        boolean leaving = alive.stream()
                .allMatch(status -> status == EffectiveStatus.DRAINING || status == EffectiveStatus.OUT_OF_SERVICE);
        return leaving ? EmptyReason.ALL_DRAINING : EmptyReason.FILTERED_OUT;
    }
}
