package io.serviceregistry.node.dns;

import io.serviceregistry.node.consul.NodeClaims;
import io.serviceregistry.node.core.access.Need;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.service.Aliases;
import io.serviceregistry.node.service.ReadView;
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
 * to it. Otherwise it resolves to the node address of its oldest live instance with permission for the name (see {@link NodeClaims}), or,
 * if none was registered through the Consul API, to the host of the oldest other instance.
 *
 * <p>The catalog is not ordered by node, so an index supplies candidate instances, which are then read from the query's view. The index is
 * rebuilt in the background, once for all queries that missed it, and only if nodes are queried. Confined to the DNS thread.
 */
final class NodeRecords {
    /** Delay before the index is rebuilt, which limits queries to causing four catalog scans per second. */
    static final Duration GATHER = Duration.ofMillis(250);

    private record Index(
            long revision, Map<String, List<InstanceKey>> byNode, PerRevision<String, Optional<Records>> found) {}

    private final String namespace;
    private final ScheduledExecutorService thread;
    private final Executor background;
    private Index index = new Index(-1, Map.of(), new PerRevision<>());
    private CompletableFuture<Void> making = CompletableFuture.completedFuture(null);
    private @Nullable ReadView newest;

    NodeRecords(String namespace, ScheduledExecutorService thread, Executor background) {
        this.namespace = namespace;
        this.thread = thread;
        this.background = background;
    }

    /** Returns the records of a node. An empty result is conclusive only after {@link #catchUp} has completed for this view. */
    Optional<Records> find(ReadView from, String node) {
        return index.byNode().containsKey(node)
                ? index.found().get(from, node, any -> findHost(from, node).map(Records::of))
                : Optional.empty();
    }

    private Optional<Host> findHost(ReadView from, String node) {
        List<InstanceSpec> instances = index.byNode().getOrDefault(node, List.of()).stream()
                .filter(key -> from.rights().show(key.service()))
                .flatMap(key -> from.view().find(key).stream())
                .filter(instance -> instance.held() || !instance.instance().lapsed())
                .map(instance -> instance.instance().spec())
                .toList();
        Optional<Host> spelled = Host.of(node).filter(Host::isAddress);
        if (spelled.isPresent()) {
            return instances.isEmpty() ? Optional.empty() : spelled;
        }
        return instances.stream()
                .flatMap(spec -> claimedThroughConsul(spec).stream())
                .findFirst()
                .or(() -> claimedById(from, node, instances));
    }

    private static Optional<Host> claimedThroughConsul(InstanceSpec spec) {
        return NodeClaims.of(spec)
                .filter(claim -> !claim.guest())
                .flatMap(claim -> Host.of(claim.address().toLowerCase(Locale.ROOT))
                        .or(() -> Target.of(spec).map(Target::host)));
    }

    /** Returns the host of the oldest instance from another API. Those accept any id, so the permission for the name is checked here. */
    private Optional<Host> claimedById(ReadView from, String node, List<InstanceSpec> instances) {
        boolean open = from.rights().open();
        if (!open) {
            var unused = catchUp(from); // the index may lack a newer claim that takes precedence
        }
        Need name = Aliases.need(namespace, node);
        return instances.stream()
                .filter(spec -> NodeClaims.of(spec).isEmpty())
                .filter(spec ->
                        open || Aliases.allRegistrantsMay(from, spec.key().service(), name))
                .flatMap(spec -> Target.of(spec).stream())
                .findFirst()
                .map(Target::host);
    }

    /** Returns a future that completes on the DNS thread once the index is at least as new as the view. */
    CompletableFuture<Void> catchUp(ReadView from) {
        if (index.revision() >= from.state().revision()) {
            return CompletableFuture.completedFuture(null);
        }
        if (newest == null || from.state().revision() > newest.state().revision()) {
            newest = from;
        }
        if (making.isDone()) {
            making = CompletableFuture.supplyAsync(() -> Objects.requireNonNull(newest), this::afterGathering)
                    .thenApplyAsync(this::make, background)
                    .thenAcceptAsync(made -> index = made, thread);
        }
        return making.thenCompose(made -> catchUp(from));
    }

    private void afterGathering(Runnable task) {
        var unused = thread.schedule(task, GATHER.toNanos(), TimeUnit.NANOSECONDS);
    }

    private Index make(ReadView from) {
        Map<String, List<InstanceKey>> byNode = new HashMap<>();
        for (InstanceKey key : from.view().keysByAge(namespace)) {
            String id = key.instanceId();
            int slash = id.indexOf('/');
            if (slash > 0) {
                byNode.computeIfAbsent(id.substring(0, slash).toLowerCase(Locale.ROOT), first -> new ArrayList<>())
                        .add(key);
            }
        }
        return new Index(from.state().revision(), byNode, new PerRevision<>());
    }
}
