package io.serviceregistry.client;

import static io.serviceregistry.client.internal.call.BlockingCalls.join;

import io.serviceregistry.client.internal.ClientRuntime;
import io.serviceregistry.client.internal.model.ClientRequestMapper;
import io.serviceregistry.client.internal.model.ClientResponseMapper;
import io.serviceregistry.client.internal.model.PassingLookup;
import io.serviceregistry.internal.ServiceName;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The lookups, watches and views of a client for one {@link ClusterChoice}, obtained from {@link RegistryClient#discovery}. Each method has
 * the contract of its counterpart in {@link RegistryClient} or {@link AsyncRegistryClient}. Unless the choice is the default, a linearizable
 * read becomes {@link ReadOptions#local()}, because a mirror cannot serve it.
 *
 * <p>This class is thread-safe, and holds no resources of its own.
 */
public final class ClusterDiscovery {

    private static final int DEFAULT_PAGE_SIZE = 1_000; // instances; a few hundred kilobytes

    private final ClientRuntime runtime;
    private final ClusterChoice cluster;

    ClusterDiscovery(ClientRuntime runtime, ClusterChoice cluster) {
        this.runtime = runtime;
        this.cluster = Objects.requireNonNull(cluster, "cluster");
    }

    /** Returns the instances of a service that match the query. */
    public ClusterResult<ServiceInstances> discover(ServiceQuery query) {
        return join(discoverAsync(query), false);
    }

    /** Looks up a service like {@link #discover}, without blocking. */
    public CompletableFuture<ClusterResult<ServiceInstances>> discoverAsync(ServiceQuery query) {
        if (query.filter() == InstanceFilter.PASSING) {
            PassingLookup lookup = new PassingLookup(query);
            return discoverAsync(lookup.request())
                    .thenApply(
                            found -> new ClusterResult<>(lookup.select(found.value()), found.cluster(), found.stale()));
        }
        runtime.requireOpen();
        ServiceQuery resolved = query.inNamespace(runtime.namespace().resolve(query.namespace()));
        return runtime.router()
                .read(
                        resolved.namespace(),
                        cluster,
                        calls -> calls.discover(ClientRequestMapper.discover(resolved, cluster)))
                .thenApply(response ->
                        ClientResponseMapper.inCluster(ClientResponseMapper.instances(response), response.getHeader()));
    }

    /** Returns a lazy stream of the matching instances; see {@link RegistryClient#allInstances}. */
    public Stream<Instance> allInstances(ServiceQuery query) {
        // Each page of passing instances would transfer the whole service.
        boolean pagedByNode = query.filter() != InstanceFilter.PASSING;
        ServiceQuery paged = pagedByNode && query.page().limit() == 0 ? query.withLimit(DEFAULT_PAGE_SIZE) : query;
        return new PagedIterator<>(
                        query.page().token(),
                        token -> discover(paged.withPageToken(token)).value(),
                        ServiceInstances::instances,
                        ServiceInstances::nextPageToken)
                .stream();
    }

    /**
     * Returns one page of the services in a namespace, sorted by name.
     *
     * @throws IllegalArgumentException if the choice is failover, which applies to one service
     */
    public ClusterResult<ServicePage> listServices(ServicesQuery query) {
        return join(listServicesAsync(query), false);
    }

    /** Lists services like {@link #listServices}, without blocking. */
    public CompletableFuture<ClusterResult<ServicePage>> listServicesAsync(ServicesQuery query) {
        if (cluster.isFailover()) {
            throw new IllegalArgumentException(
                    "cluster: failover (expected: a name, because failover applies to one service)");
        }
        runtime.requireOpen();
        String namespace = runtime.namespace().resolve(query.namespace());
        ServicesQuery resolved = new ServicesQuery(namespace, query.pageSize(), query.pageToken(), query.read());
        return runtime.router()
                .read(
                        namespace,
                        cluster,
                        calls -> calls.listServices(ClientRequestMapper.listServices(resolved, cluster)))
                .thenApply(response -> ClientResponseMapper.inCluster(
                        ClientResponseMapper.services(response, namespace.equals(ServiceName.ALL_NAMESPACES)),
                        response.getHeader()));
    }

    /** Returns a lazy stream of the pages of {@link #listServices}; see {@link RegistryClient#allServices}. */
    public Stream<ServiceSummary> allServices(ServicesQuery query) {
        return new PagedIterator<>(
                        query.pageToken(),
                        token -> listServices(query.withPageToken(token)).value(),
                        ServicePage::services,
                        ServicePage::nextPageToken)
                .stream();
    }

    /** Starts to watch the instances that match the query. Failover requires a query for exactly one service. */
    public InstanceWatch watch(WatchQuery query) {
        return watch(query, new WatchListener() {});
    }

    /** Starts a watch like {@link #watch(WatchQuery)}, and notifies the listener of every change. */
    public InstanceWatch watch(WatchQuery query, WatchListener listener) {
        return new InstanceWatch(runtime.watch(query, cluster, listener), runtime.completions());
    }

    /** Opens a continuously updated local view of a service. {@link ServiceSnapshot#cluster} names the cluster of its instances. */
    public ServiceView view(ViewQuery query) {
        return new ServiceView(runtime.view(query, cluster), runtime);
    }
}
