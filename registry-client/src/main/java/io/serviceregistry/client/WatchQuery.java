package io.serviceregistry.client;

import java.util.List;
import java.util.Objects;

/**
 * An immutable query that selects the instances to watch.
 *
 * @param namespace the namespace to watch
 * @param services the services to watch, at most 100, or empty for the whole namespace
 * @param filter the statuses to include; an instance that stops matching is reported as {@code LEFT}
 * @param selector a selector on tags, zone and metadata, or empty to match all instances. Every term must match, such as {@code version=2},
 *     {@code zone in (a,b)} or {@code !canary}
 * @param read the read consistency of the initial state
 * @param cluster the cluster whose instances are returned. Failover requires exactly one service
 */
public record WatchQuery(
        String namespace,
        List<String> services,
        InstanceFilter filter,
        String selector,
        ReadOptions read,
        ClusterChoice cluster) {

    public WatchQuery {
        Objects.requireNonNull(namespace, "namespace");
        services = List.copyOf(services);
        Objects.requireNonNull(filter, "filter");
        Objects.requireNonNull(selector, "selector");
        Objects.requireNonNull(read, "read");
        Objects.requireNonNull(cluster, "cluster");
    }

    /** Creates a query for the default cluster. */
    public WatchQuery(
            String namespace, List<String> services, InstanceFilter filter, String selector, ReadOptions read) {
        this(namespace, services, filter, selector, read, ClusterChoice.DEFAULT);
    }

    /**
     * Returns a query for the healthy instances of the given services in the default namespace, or of all its services if none is given.
     * The watch starts from the latest state.
     */
    public static WatchQuery of(String... services) {
        return new WatchQuery(
                InstanceKey.DEFAULT_NAMESPACE,
                List.of(services),
                InstanceFilter.HEALTHY,
                "",
                ReadOptions.linearizable());
    }

    /** Returns a copy of this query for the given namespace. */
    public WatchQuery inNamespace(String namespace) {
        return new WatchQuery(namespace, services, filter, selector, read, cluster);
    }

    /** Returns a copy of this query with the given status filter. */
    public WatchQuery withFilter(InstanceFilter filter) {
        return new WatchQuery(namespace, services, filter, selector, read, cluster);
    }

    /** Returns a copy of this query with the given selector on tags, zone and metadata. */
    public WatchQuery withSelector(String selector) {
        return new WatchQuery(namespace, services, filter, selector, read, cluster);
    }

    /** Returns a copy of this query with the given read consistency for the initial state. */
    public WatchQuery withRead(ReadOptions read) {
        return new WatchQuery(namespace, services, filter, selector, read, cluster);
    }

    /** Returns a copy of this query for the given remote cluster; see {@link #withCluster}. */
    public WatchQuery inCluster(String name) {
        return withCluster(ClusterChoice.named(name));
    }

    /** Returns a copy of this query that fails over to a remote cluster if no local instance is healthy; see {@link #withCluster}. */
    public WatchQuery withFailover() {
        return withFailover(1);
    }

    /** Returns a copy of this query with {@linkplain ClusterChoice#failover failover} below {@code minHealthy} healthy instances. */
    public WatchQuery withFailover(int minHealthy) {
        return withCluster(ClusterChoice.failover(minHealthy));
    }

    /** Returns a copy of this query with the given choice of cluster. A linearizable read becomes {@link ReadOptions#local()}, because a mirror cannot serve it. */
    public WatchQuery withCluster(ClusterChoice cluster) {
        return new WatchQuery(namespace, services, filter, selector, cluster.adapt(read), cluster);
    }
}
