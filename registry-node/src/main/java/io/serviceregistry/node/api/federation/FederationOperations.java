package io.serviceregistry.node.api.federation;

import io.serviceregistry.node.api.error.ClusterNotMirroredException;
import io.serviceregistry.node.api.operation.AuthorizedCatalogReader;
import io.serviceregistry.node.api.operation.DiscoveryOperations;
import io.serviceregistry.node.api.operation.DiscoveryOperations.ServiceResult;
import io.serviceregistry.node.api.operation.DiscoveryQuery;
import io.serviceregistry.node.api.operation.InstancePager;
import io.serviceregistry.node.api.operation.InstanceSelectionCriteria;
import io.serviceregistry.node.api.operation.WatchOperations;
import io.serviceregistry.node.api.operation.WatchParameters;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.CatalogReadSource;
import io.serviceregistry.node.api.view.FailoverCandidates;
import io.serviceregistry.node.api.view.FederatedCatalog;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.mirror.MirrorSet;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.watch.WatchHandle;
import io.serviceregistry.node.watch.WatchHub;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** API operations that read the mirrors of remote clusters, or fail over between clusters. Thread-safe and non-blocking. */
public final class FederationOperations implements FederatedCatalog {
    private final String clusterId;
    private final List<String> localNames;
    private final DiscoveryOperations local;
    private final WatchOperations localWatches;
    private final AuthorizedCatalogReader reads;
    private final MirrorSet mirrors;
    private final MirrorSources sources;
    private final HealthyCountCache counts = new HealthyCountCache();
    private final FederatedWatchOperations watches;

    /**
     * @param configuredId the setting {@code cluster.id}, which names the local cluster as well as {@code clusterId} does
     * @param hub the hub of the local watches, whose limit, threads and ticks the watches of mirrors share
     */
    public FederationOperations(
            String clusterId,
            String configuredId,
            DiscoveryOperations local,
            WatchOperations localWatches,
            AuthorizedCatalogReader reads,
            WatchHub hub,
            MirrorSet mirrors,
            Clock clock) {
        this.clusterId = clusterId;
        this.localNames = List.of(clusterId, configuredId);
        this.local = local;
        this.localWatches = localWatches;
        this.reads = reads;
        this.mirrors = mirrors;
        FederatedWatchIndex index = new FederatedWatchIndex(local.catalog(), hub);
        MirrorSources sources = new MirrorSources(reads, hub, index);
        this.sources = sources;
        this.watches = new FederatedWatchOperations(clusterId, reads, hub, sources, index, counts, mirrors, clock);
        hub.addTickListener(() -> sources.all().forEach(MirrorCatalogSource::tick));
        hub.addStateListener(() -> sources.all().forEach(MirrorCatalogSource::notifyListeners));
        // Added first, so that the listeners of onMirrorsChange see the new sources.
        var unused = mirrors.onChange(() -> sources.update(mirrors));
        sources.update(mirrors);
    }

    @Override
    public List<String> remotes(String namespace) {
        return sources.of(namespace).stream()
                .map(MirrorCatalogSource::remoteName)
                .toList();
    }

    @Override
    public CatalogReadSource catalog(String cluster, String namespace) {
        String remote = remoteName(cluster, namespace);
        return remote.isEmpty()
                ? local.catalog()
                : sources.find(remote, namespace).orElseThrow(() -> sources.notMirrored(remote, namespace));
    }

    /**
     * Returns the lookups of a namespace in one cluster, which is selected as in {@link #catalog}. Cheap enough to call for each request.
     * If there is no such mirror, the lookups fail with {@link ClusterNotMirroredException}, but only for an authorized caller.
     */
    public DiscoveryOperations discovery(String cluster, String namespace) {
        String remote = remoteName(cluster, namespace);
        if (remote.isEmpty()) {
            return local;
        }
        MirrorCatalogSource source = sources.find(remote, namespace).orElse(null);
        return local.forCluster(
                pageTokenScope(remote),
                source != null ? source : new UnknownCatalogSource(reads, sources.notMirrored(remote, namespace)));
    }

    @Override
    public CompletableFuture<FailoverCandidates> candidates(
            ApiCaller caller, String namespace, RequiredPermission... needs) {
        return reads.federated(caller, ApiRequestKind.READ, needs)
                .thenApply(read -> new FailoverCandidates(
                        sources.candidates(read.ticket(), namespace, read.local(), source -> source.find(read.local())),
                        mirrors.maxLocalAgeMillis()));
    }

    /**
     * Looks up the instances of a service in the cluster that {@link FailoverCandidates} chooses. Fails like the methods of {@link
     * DiscoveryOperations}.
     *
     * @param minHealthy the number of healthy matching instances that a cluster needs; 0 means 1
     */
    public CompletableFuture<ServiceResult> discoverWithFailover(
            ApiCaller caller, DiscoveryQuery query, long minHealthy) {
        ServiceKey key = InstanceValidator.service("", query.service());
        InstanceSelectionCriteria criteria = InstanceSelectionCriteria.from(query);
        FailoverQuery failover = FailoverQuery.of(key, criteria.selector(), minHealthy, query.read(), counts);
        return candidates(caller, key.namespace(), RequiredPermission.of(AccessVerb.DISCOVER, key))
                .thenApply(candidates -> {
                    AuthorizedReadView from = failover.choose(candidates);
                    from.recordRead(key);
                    from.requireKnown(
                            () -> from.view().instancesOf(key).stream().anyMatch(criteria::accepts));
                    String scope = pageTokenScope(from.origin().remoteName());
                    return new ServiceResult(from, key, criteria, InstancePager.forQuery(scope, key, criteria, query));
                });
    }

    /** Starts a watch of one cluster, which is selected as in {@link #catalog}. Fails like {@link WatchOperations#watch}. */
    public CompletableFuture<? extends WatchHandle> watchInCluster(
            ApiCaller caller, String cluster, WatchParameters query, FederatedWatchSink sink) {
        String remote = remoteName(cluster, InstanceValidator.namespace("namespace", query.namespace()));
        return remote.isEmpty() ? localWatches.watch(caller, query, sink) : watches.watch(caller, remote, query, sink);
    }

    /** Starts a watch of one service in the cluster that {@link #discoverWithFailover} chooses. Fails like {@link WatchOperations#watch}. */
    public CompletableFuture<WatchHandle> watchWithFailover(
            ApiCaller caller, WatchParameters query, long minHealthy, FederatedWatchSink sink) {
        return watches.watchWithFailover(caller, query, minHealthy, sink);
    }

    @Override
    public Runnable onMirrorsChange(Runnable listener) {
        return mirrors.onChange(listener);
    }

    /** Returns the remote that a cluster name selects, or an empty string for the local cluster. */
    private String remoteName(String cluster, String namespace) {
        String remote = sources.clusters(namespace).select(cluster, localNames);
        // If the home has no mirror, the local catalog refers the caller to the home.
        return cluster.isEmpty() && sources.find(remote, namespace).isEmpty() ? "" : remote;
    }

    /** Returns the name that binds a page token to a cluster. Two clusters may have the same id, so a remote is identified by its name. */
    private String pageTokenScope(String remoteName) {
        return remoteName.isEmpty() ? clusterId : clusterId + '/' + remoteName;
    }
}
