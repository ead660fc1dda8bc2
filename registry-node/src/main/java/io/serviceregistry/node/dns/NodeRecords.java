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
 * The addresses of Consul's nodes, whose instances have ids of the form {@code NODE/ID}. A node is at the address that it is named after,
 * or else at the node address of its oldest living instance that has the permission for the name (see {@link NodeClaims}). If none was
 * registered through the Consul API, it is at the host of the oldest other one.
 *
 * <p>The catalog has no order by node, so an index says where to look, and the view of the question says what is there. The index is made
 * on another thread, for all questions that it has failed meanwhile; where nobody asks for nodes there is none. Confined to the door's
 * thread.
 */
final class NodeRecords {
    /** Before an index is made: questions cause four walks of the catalog a second at most. */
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

    /** Empty says nothing until {@link #catchUp} has completed for this view. */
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

    /** Other protocols accept any id, so the permission for the name is checked here. */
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

    /** Completes on the door's thread, once the index is as new as a view. */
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
