package io.serviceregistry.node.protocol.consul.catalog;

import io.serviceregistry.node.api.ApiOperations;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.CatalogReadSource;
import io.serviceregistry.node.api.view.FederatedCatalog;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.protocol.common.PerClusterState;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import io.serviceregistry.node.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Maps Consul's datacenters and peers to the local catalog and to the mirrors of remote clusters. A mirror is indexed from the first
 * request for it, on a thread that the local catalog does not use. Thread-safe and non-blocking.
 */
public final class ConsulDatacenters {
    /** The catalog of one cluster, and the blocking queries that wait for it. */
    public record Datacenter(String name, ConsulCatalogCache catalogs, BlockingQueryWaiters waiters) {}

    /** The local state on which the result of a query on a mirror depends. */
    private record LocalSettings(long grantsRevision, Optional<String> home) {
        static final LocalSettings NONE = new LocalSettings(0, Optional.empty());
    }

    private final Datacenter local;
    private final String clusterId;
    private final FederatedCatalog federation;
    private final PerClusterState<Datacenter> all;
    private final AtomicReference<LocalSettings> settings = new AtomicReference<>(LocalSettings.NONE);
    private volatile boolean stopped;

    public ConsulDatacenters(
            Datacenter local,
            String clusterId,
            ApiOperations operations,
            ScheduledExecutorService mirrorThread,
            Clock clock) {
        this.local = local;
        this.clusterId = clusterId;
        this.federation = operations.federation();
        this.all = new PerClusterState<>(
                federation,
                local.catalogs().namespace(),
                operations.discovery().catalog(),
                local,
                (name, source) -> startMirror(name, source, mirrorThread, clock));
    }

    /** Returns the name of the local datacenter, and then those of the remotes in failover order. */
    public List<String> names() {
        return Stream.concat(Stream.of(local.name()), remotes().stream())
                .distinct()
                .toList();
    }

    /** Returns the {@code peer} parameter, or an empty string if the request names no peer. */
    public String peer(ConsulRequest call) {
        String peer = call.parameter("peer");
        return peer.equals("default") && !remotes().contains(peer) ? "" : peer;
    }

    /** Returns true if the request names a peer, or a datacenter other than the local one. */
    public boolean namesRemote(ConsulRequest call) {
        return !isLocal(call.parameter("dc")) || !peer(call).isEmpty();
    }

    /** Returns the datacenter that a read selects with {@code dc} or {@code peer}, or throws if it cannot serve the read. */
    public Datacenter select(ConsulRequest call) {
        String dc = isLocal(call.parameter("dc")) ? "" : call.parameter("dc");
        String peer = peer(call);
        if (!peer.isEmpty() && !dc.isEmpty()) {
            throw ConsulApiException.invalid(
                    "Cannot specify ?peer with the ?dc of another datacenter: omit one of them");
        }
        if (!peer.isEmpty() && !remotes().contains(peer)) {
            throw ConsulApiException.invalid("Unknown peer " + MessageEscaper.quote(peer)
                    + " (expected: a remote cluster in /v1/catalog/datacenters)");
        }
        requireKnown(dc);
        return requireConsistency(call, all.get(peer.isEmpty() ? dc : peer));
    }

    /** Returns the datacenter that a view comes from, or throws if it cannot serve the read. */
    public Datacenter of(ConsulRequest call, AuthorizedReadView from) {
        return requireConsistency(call, all.of(from));
    }

    /** Throws Consul's error for an unknown datacenter, unless the name is empty or known. */
    public void requireKnown(String dc) {
        if (!isLocal(dc) && !remotes().contains(dc)) {
            throw new ConsulApiException(
                    500,
                    "No path to datacenter " + MessageEscaper.quote(dc) + ": this is " + local.name()
                            + " (consul.datacenter), and no remote cluster of that name mirrors the namespace "
                            + local.catalogs().namespace());
        }
    }

    /** Throws unless the name is empty or that of the local datacenter. */
    public void requireLocal(String dc) {
        requireKnown(dc);
        if (!isLocal(dc)) {
            throw ConsulApiException.invalid("The datacenter " + dc
                    + " is a read-only mirror that serves only catalog, health and query reads: send this request to a node of "
                    + dc);
        }
    }

    /**
     * Runs a read in the datacenter that it selects. If the read fails and the home of the namespace has changed meanwhile, as it can during
     * a blocking query, repeats it in the datacenter that it selects now.
     */
    public <T> CompletableFuture<T> read(ConsulRequest call, Function<Datacenter, CompletableFuture<T>> read) {
        Datacenter first = select(call);
        return read.apply(first).exceptionallyCompose(failure -> {
            Datacenter current = namesRemote(call) ? first : select(call);
            return current.equals(first) ? CompletableFuture.failedFuture(failure) : read.apply(current);
        });
    }

    /** Wakes the blocking queries on mirrors if the local grants or the home of the namespace have changed. Never blocks or throws. */
    public void onLocalChange() {
        LocalSettings current = local.catalogs()
                .findCurrent()
                .map(catalog -> new LocalSettings(
                        catalog.view().permissionsRevision(),
                        catalog.view().federation().homeOf(catalog.namespace()).map(RemoteCluster::name)))
                .orElse(LocalSettings.NONE);
        if (!current.equals(settings.getAndSet(current))) {
            all.mirrors().forEach(mirror -> mirror.waiters().wakeAll());
        }
    }

    /** Ends all blocking queries, and rejects new ones. */
    public void stop() {
        stopped = true;
        local.waiters().stop();
        all.mirrors().forEach(mirror -> mirror.waiters().stop());
    }

    /** Stops updating the catalogs. No request may be in progress or follow. */
    public void close() {
        all.close();
        local.catalogs().close();
        all.mirrors().forEach(mirror -> mirror.catalogs().close());
    }

    private List<String> remotes() {
        return federation.remotes(local.catalogs().namespace());
    }

    private boolean isLocal(String dc) {
        return dc.isEmpty() || dc.equalsIgnoreCase(local.name()) || dc.equals(clusterId);
    }

    private static Datacenter requireConsistency(ConsulRequest call, Datacenter datacenter) {
        if (datacenter.catalogs().isMirrored() && call.has("consistent")) {
            throw ConsulApiException.invalid("Cannot specify ?consistent for the datacenter " + datacenter.name()
                    + ", which is read from a mirror: omit it, or send this request to a node of " + datacenter.name());
        }
        return datacenter;
    }

    private Datacenter startMirror(
            String name, CatalogReadSource source, ScheduledExecutorService thread, Clock clock) {
        ConsulCatalogCache catalogs =
                new ConsulCatalogCache(source, true, local.catalogs().namespace(), thread);
        BlockingQueryWaiters waiters = local.waiters().sibling();
        if (stopped) {
            waiters.stop();
        }
        catalogs.start(new BlockingQueryNotifier(catalogs, waiters, () -> {}, thread, clock)::onChange);
        return new Datacenter(name, catalogs, waiters);
    }
}
