package io.serviceregistry.node.protocol.dns;

import io.serviceregistry.node.api.view.AliasPermissions;
import io.serviceregistry.node.api.view.ReadView;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.protocol.common.BoundedCache;
import io.serviceregistry.node.protocol.consul.catalog.ConsulNodeOwnership;
import io.serviceregistry.node.protocol.dns.wire.DnsHost;
import io.serviceregistry.node.protocol.dns.wire.SrvTarget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Resolves Consul node names, which come from instance ids of the form {@code NODE/ID}. A node that is named after an IP address resolves
 * to it. Otherwise it resolves to the node address of its oldest live instance with permission for the name (see {@link ConsulNodeOwnership}), or,
 * if none was registered through the Consul API, to the host of the oldest other instance.
 *
 * <p>The catalog is not ordered by node, so an index supplies candidate instances, which are then read from the query's view. The index is
 * rebuilt in the background, once for all queries that missed it, and only if nodes are queried. Confined to the DNS thread.
 */
final class ConsulNodeRecords {
    /** Delay before the index is rebuilt, which limits queries to causing four catalog scans per second. */
    static final Duration REBUILD_DELAY = Duration.ofMillis(250);

    private record Index(
            long revision, Map<String, List<InstanceKey>> byNode, BoundedCache<String, Optional<DnsRecordSet>> found) {}

    private final String namespace;
    private final ScheduledExecutorService thread;
    private final Executor background;
    private Index index = new Index(-1, Map.of(), new BoundedCache<>(100_000, (node, records) -> 1));
    private CompletableFuture<Void> rebuild = CompletableFuture.completedFuture(null);
    private @Nullable ReadView newest;

    ConsulNodeRecords(String namespace, ScheduledExecutorService thread, Executor background) {
        this.namespace = namespace;
        this.thread = thread;
        this.background = background;
    }

    /** Returns the records of a node. An empty result is conclusive only after {@link #catchUp} has completed for this view. */
    Optional<DnsRecordSet> find(ReadView from, String node) {
        return index.byNode().containsKey(node)
                ? index.found()
                        .getVersion(
                                node,
                                from.state().revision(),
                                () -> findHost(from, node).map(DnsRecordSet::of))
                : Optional.empty();
    }

    private Optional<DnsHost> findHost(ReadView from, String node) {
        List<InstanceSpec> instances = index.byNode().getOrDefault(node, List.of()).stream()
                .filter(key -> from.permissions().canDiscover(key.service()))
                .flatMap(key -> from.view().find(key).stream())
                .filter(instance -> instance.preserved() || !instance.instance().expired())
                .map(instance -> instance.instance().spec())
                .toList();
        Optional<DnsHost> literal = DnsHost.of(node).filter(DnsHost::isAddress);
        if (literal.isPresent()) {
            return instances.isEmpty() ? Optional.empty() : literal;
        }
        return instances.stream()
                .flatMap(spec -> claimedThroughConsul(spec).stream())
                .findFirst()
                .or(() -> claimedById(from, node, instances));
    }

    private static Optional<DnsHost> claimedThroughConsul(InstanceSpec spec) {
        return ConsulNodeOwnership.of(spec)
                .filter(claim -> !claim.guest())
                .flatMap(claim -> DnsHost.of(claim.address().toLowerCase(Locale.ROOT))
                        .or(() -> SrvTarget.of(spec).map(SrvTarget::host)));
    }

    /** Returns the host of the oldest instance from another API. Those accept any id, so the permission for the name is checked here. */
    private Optional<DnsHost> claimedById(ReadView from, String node, List<InstanceSpec> instances) {
        boolean open = from.permissions().unenforced();
        if (!open) {
            var unused = catchUp(from); // the index may lack a newer claim that takes precedence
        }
        RequiredPermission name = AliasPermissions.need(namespace, node);
        return instances.stream()
                .filter(spec -> ConsulNodeOwnership.of(spec).isEmpty())
                .filter(spec -> open
                        || AliasPermissions.allRegistrantsMay(from, spec.key().service(), name))
                .flatMap(spec -> SrvTarget.of(spec).stream())
                .findFirst()
                .map(SrvTarget::host);
    }

    /** Returns a future that completes on the DNS thread once the index is at least as new as the view. */
    CompletableFuture<Void> catchUp(ReadView from) {
        if (index.revision() >= from.state().revision()) {
            return CompletableFuture.completedFuture(null);
        }
        if (newest == null || from.state().revision() > newest.state().revision()) {
            newest = from;
        }
        if (rebuild.isDone()) {
            rebuild = CompletableFuture.supplyAsync(() -> Objects.requireNonNull(newest), this::afterDelay)
                    .thenApplyAsync(this::buildIndex, background)
                    .thenAcceptAsync(built -> index = built, thread);
        }
        return rebuild.thenCompose(built -> catchUp(from));
    }

    private void afterDelay(Runnable task) {
        var unused = thread.schedule(task, REBUILD_DELAY.toNanos(), TimeUnit.NANOSECONDS);
    }

    private Index buildIndex(ReadView from) {
        Map<String, List<InstanceKey>> byNode = new HashMap<>();
        for (InstanceKey key : from.view().keysByAge(namespace)) {
            String id = key.instanceId();
            int slash = id.indexOf('/');
            if (slash > 0) {
                byNode.computeIfAbsent(id.substring(0, slash).toLowerCase(Locale.ROOT), first -> new ArrayList<>())
                        .add(key);
            }
        }
        return new Index(from.state().revision(), byNode, new BoundedCache<>(100_000, (node, records) -> 1));
    }
}
