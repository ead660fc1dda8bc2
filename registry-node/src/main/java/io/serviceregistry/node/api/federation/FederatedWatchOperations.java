package io.serviceregistry.node.api.federation;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.operation.AuthorizedCatalogReader;
import io.serviceregistry.node.api.operation.WatchOperations;
import io.serviceregistry.node.api.operation.WatchParameters;
import io.serviceregistry.node.api.request.AdmittedRequest;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.api.validation.SelectorParser;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.CallerWatchAuthorizer;
import io.serviceregistry.node.api.view.FailoverCandidates;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.mirror.MirrorSet;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.watch.WatchFilter;
import io.serviceregistry.node.watch.WatchHandle;
import io.serviceregistry.node.watch.WatchHub;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * API operations that watch a mirror, or one service with failover. Each counts as one watch. The methods fail like {@link
 * WatchOperations#watch}. Thread-safe and non-blocking.
 */
final class FederatedWatchOperations {
    private final CatalogEpoch localEpoch;
    private final AuthorizedCatalogReader reads;
    private final WatchHub hub;
    private final MirrorSources sources;
    private final FederatedWatchIndex index;
    private final HealthyCountCache counts;
    private final MirrorSet mirrors;
    private final Clock clock;

    FederatedWatchOperations(
            String clusterId,
            AuthorizedCatalogReader reads,
            WatchHub hub,
            MirrorSources sources,
            FederatedWatchIndex index,
            HealthyCountCache counts,
            MirrorSet mirrors,
            Clock clock) {
        this.localEpoch = new CatalogEpoch("", clusterId, hub, reads.admission()::view, CatalogEpoch.NONE);
        this.reads = reads;
        this.hub = hub;
        this.sources = sources;
        this.index = index;
        this.counts = counts;
        this.mirrors = mirrors;
        this.clock = clock;
    }

    /** Starts a watch of the remote with the given name. */
    CompletableFuture<WatchHandle> watch(
            ApiCaller caller, String cluster, WatchParameters query, FederatedWatchSink sink) {
        WatchFilter filter = WatchOperations.validate(query);
        MirrorCatalogSource.check(query.read());
        RequiredPermission[] needs = CallerWatchAuthorizer.needs(filter);
        MirrorCatalogSource source = sources.find(cluster, filter.namespace()).orElse(null);
        if (source == null) {
            return reads.federated(caller, ApiRequestKind.WATCH, needs)
                    .thenCompose(authorized -> CompletableFuture.<WatchHandle>failedFuture(
                            sources.notMirrored(cluster, filter.namespace())));
        }
        return source.admit(caller, ApiRequestKind.WATCH, query.read(), needs).thenApply(read -> {
            AuthorizedReadView from = source.view(read.local(), query.read());
            CallerWatchAuthorizer authorizer = new CallerWatchAuthorizer(read.ticket(), read.local(), filter);
            return start(
                    from,
                    authorizer,
                    Optional.empty(),
                    () -> source.findTarget().orElseThrow(source::unavailable),
                    query,
                    sink);
        });
    }

    /**
     * Starts a watch of one service in the cluster that {@link FailoverCandidates} chooses.
     *
     * @param minHealthy the number of healthy matching instances that a cluster needs; 0 means 1
     */
    CompletableFuture<WatchHandle> watchWithFailover(
            ApiCaller caller, WatchParameters query, long minHealthy, FederatedWatchSink sink) {
        WatchFilter filter = WatchOperations.validate(query);
        if (filter.services().size() != 1) {
            throw FieldValidationException.describing(
                    "services",
                    filter.services().isEmpty() ? "none" : filter.services().size() + " names",
                    "exactly one, because failover is decided for each service");
        }
        if (!filter.namesServices()) {
            throw new FieldValidationException(
                    "namespace", filter.namespace(), "one namespace, because failover is decided for each service");
        }
        FailoverQuery failover = FailoverQuery.of(
                new ServiceKey(filter.namespace(), filter.services().first()),
                SelectorParser.parse("selector", query.selector()),
                minHealthy,
                query.read(),
                counts);
        RequiredPermission[] needs = CallerWatchAuthorizer.needs(filter);
        return reads.federated(caller, ApiRequestKind.WATCH, needs).thenApply(read -> {
            AdmittedRequest ticket = read.ticket(); // the watch must not retain the view of the read
            CallerWatchAuthorizer authorizer = new CallerWatchAuthorizer(ticket, read.local(), filter);
            return start(read.local(), authorizer, Optional.of(failover), () -> target(ticket, failover), query, sink);
        });
    }

    private WatchTarget target(AdmittedRequest ticket, FailoverQuery query) {
        List<WatchTarget> targets = sources.candidates(
                ticket,
                query.service().namespace(),
                new WatchTarget(localEpoch, reads.consistency().now(), 0),
                MirrorCatalogSource::findTarget);
        AuthorizedReadView chosen = query.choose(
                new FailoverCandidates(targets.stream().map(WatchTarget::from).toList(), mirrors.maxLocalAgeMillis()));
        String remote = chosen.origin().remoteName();
        int healthy = query.count(remote, chosen.view()).healthy();
        chosen.requireKnown(() -> healthy > 0);
        CatalogEpoch epoch = targets.stream()
                .map(WatchTarget::epoch)
                .filter(each -> each.remoteName().equals(remote))
                .findFirst()
                .orElseThrow();
        return new WatchTarget(epoch, chosen, healthy);
    }

    private WatchHandle start(
            AuthorizedReadView from,
            CallerWatchAuthorizer authorizer,
            Optional<FailoverQuery> failover,
            Supplier<WatchTarget> targets,
            WatchParameters query,
            FederatedWatchSink sink) {
        WatchTarget first = targets.get();
        FederatedWatchRequest request = new FederatedWatchRequest(
                authorizer.visibleFilter(),
                authorizer.visibility(),
                failover,
                targets,
                authorizer,
                reads.admission()::view);
        FederatedWatch watch =
                new FederatedWatch(request, query.resume(), sink, hub.pool(), mirrors.staleAfter(), clock);
        Runnable releaseSlot = hub.acquireSlot(authorizer.caller(), watch);
        Runnable recordEnd =
                from.recordWatch(request.filter().namespace(), request.filter().services());
        index.add(watch);
        hub.closeCause().ifPresent(watch::end);
        watch.start(first, () -> {
            releaseSlot.run();
            recordEnd.run();
            index.remove(watch);
        });
        return watch;
    }
}
