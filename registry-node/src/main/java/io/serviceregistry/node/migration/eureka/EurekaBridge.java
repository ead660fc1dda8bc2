package io.serviceregistry.node.migration.eureka;

import io.serviceregistry.internal.sync.Backoff;
import io.serviceregistry.node.api.error.CommandRejectedException;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.operation.RegistrationOperations;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.view.AuthorizedNamespaceView;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.config.value.ServerUrl;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.migration.bridge.BridgeRegistryAccess;
import io.serviceregistry.node.migration.bridge.BridgeStepLogger;
import io.serviceregistry.node.protocol.common.ConditionalWrites;
import io.serviceregistry.node.protocol.eureka.model.EurekaInstance;
import io.serviceregistry.node.protocol.eureka.model.EurekaInstanceParser;
import io.serviceregistry.node.protocol.eureka.model.EurekaListEntry;
import io.serviceregistry.node.protocol.eureka.model.EurekaListEntry.Name;
import io.serviceregistry.node.protocol.eureka.model.EurekaMapper;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Replicates with one Eureka server. The leader imports the server's instances once per term, and continuously exports the registry's own.
 * Each term starts from the replicated state alone. Changes from the server arrive through {@code EurekaReplicationBatch}, on any node.
 *
 * <p>{@link #runRound} blocks, and must be called by one thread at a time.
 */
public final class EurekaBridge {
    /** The interval between replication rounds, equal to Eureka's own batching delay. */
    public static final Duration INTERVAL = Duration.ofMillis(500);

    /** Further forwarded instances are dropped; the leader's next heartbeat detects instances that the server lacks. */
    private static final int MAX_PENDING_FORWARDS = 10_000;

    /** How long the removal of an instance is assumed to be unknown to the server's list or to have been missed by a previous leader. */
    private static final long RECENT_MILLIS = 180_000;

    private static final int IMPORT_BATCH_SIZE = 250;

    /** Tolerance in the import's lease expiry test for the age of the server's list and for clock skew. */
    private static final long SLACK_MILLIS = 60_000;

    private final String server;
    private final EurekaPeerClient peer;
    private final String namespace;
    private final BridgeRegistryAccess registry;
    private final BridgeStepLogger log = new BridgeStepLogger();
    private final BlockingQueue<EurekaListEntry> pendingForwards = new LinkedBlockingQueue<>(MAX_PENDING_FORWARDS);
    private long term;
    private @Nullable EurekaExporter exporter;
    private boolean imported;
    private @Nullable Backoff importBackoff;

    public EurekaBridge(ServerUrl url, String namespace, BridgeRegistryAccess registry) {
        this.server = "Eureka at " + url;
        this.peer = EurekaPeerClient.of(url);
        this.namespace = namespace;
        this.registry = registry;
    }

    /** Queues an instance, so that the next round sends its state or its cancellation even if this node is not the leader. Thread-safe. */
    public void forward(EurekaListEntry listed) {
        var unused = pendingForwards.offer(listed);
    }

    public void runRound() {
        long leaderTerm = registry.leaderTerm().getAsLong();
        if (leaderTerm != term) {
            term = leaderTerm;
            exporter = null;
            imported = false;
            importBackoff = null;
        }
        if (!pendingForwards.isEmpty()) {
            log.attempt("Forwarding to " + server, this::forwardPending);
        }
        if (term != 0) {
            log.attempt("Replication to " + server, this::export);
        }
        if (term != 0
                && !imported
                && (importBackoff == null
                        || importBackoff.isDue(registry.clock().monotonicNanos()))) {
            imported = log.attempt("Initial import from " + server, "is complete in term " + term, this::importAll);
            importBackoff = Backoff.after(importBackoff, registry.clock().monotonicNanos());
        }
    }

    private List<String> forwardPending() throws IOException {
        List<EurekaListEntry> pending = List.copyOf(pendingForwards); // first, so that the view includes these changes
        List<String> rejected = new EurekaExporter(peer, registry, Stream.empty()).forward(pending, view());
        pending.forEach(done -> pendingForwards.remove());
        return rejected;
    }

    /** Exports changes and due heartbeats. A new leader also cancels recently removed instances, which the previous one may have missed. */
    private List<String> export() throws IOException {
        AuthorizedNamespaceView view = view();
        EurekaExporter current = exporter == null
                ? new EurekaExporter(
                        peer, registry, recentlyChanged(view).values().stream().filter(EurekaListEntry::isLocal))
                : exporter;
        exporter = current;
        current.update(view);
        log.attempt("Sending status overrides to " + server, current::handOver);
        log.attempt("Sending heartbeats to " + server, current::renew);
        return current.reconcile();
    }

    /** Imports the instances that the server has and the registry lacks; the server would replicate each only after its next heartbeat. */
    private List<String> importAll() throws IOException {
        List<String> skipped = new ArrayList<>();
        Map<InstanceKey, EurekaInstance> batch = new HashMap<>();
        peer.fetch(json -> {
            try {
                EurekaInstance instance = EurekaInstanceParser.parse(json);
                // A Eureka server in self-preservation also lists instances whose leases have expired.
                long silentMillis = registry.clock().wallMillis() - instance.renewedMillis();
                if (silentMillis < instance.ttl().toMillis() + SLACK_MILLIS
                        && !instance.wasSentBy(registry.clusterId())) {
                    batch.put(key(instance), instance.asReplicated());
                }
            } catch (FieldValidationException e) {
                String name = json.path("app").asText()
                        + '/'
                        + json.path("instanceId").asText();
                skipped.add(MessageEscaper.quote(name) + ": " + e.getMessage());
            }
            if (batch.size() == IMPORT_BATCH_SIZE) {
                importBatch(batch, skipped);
            }
        });
        importBatch(batch, skipped);
        return skipped;
    }

    /**
     * Registers and clears a batch, skipping instances that the registry rejects. The server's list may be 30 seconds old, so the import
     * neither replaces instances nor restores recently removed ones.
     */
    private void importBatch(Map<InstanceKey, EurekaInstance> batch, List<String> skipped) throws IOException {
        AuthorizedNamespaceView view = view();
        Set<Name> recent = recentlyChanged(view).keySet();
        batch.keySet().removeIf(key -> view.from().view().find(key).isPresent() || recent.contains(Name.of(key)));
        RegistrationOperations registrations = registry.operations().registrations();
        registry.writeAll(
                batch,
                each -> registrations.replace(ApiCaller.INTERNAL, EurekaMapper.draft(key(each), each), 0),
                (key, failure) -> {
                    if (!(failure instanceof CommandRejectedException || failure instanceof FieldValidationException)) {
                        throw new CompletionException(failure);
                    } else if (!ConditionalWrites.isConflict(failure)) {
                        skipped.add(key + ": " + failure.getMessage());
                    }
                });
        batch.clear();
    }

    private InstanceKey key(EurekaInstance instance) {
        return EurekaMapper.key(namespace, instance.app(), instance.id());
    }

    /** Blocks for a linearizable view of the namespace, so that a partitioned leader never replicates stale data. */
    private AuthorizedNamespaceView view() {
        return BridgeRegistryAccess.await(registry.operations()
                .discovery()
                .catalog()
                .namespace(ApiCaller.INTERNAL, namespace, ReadConsistencyParameters.LINEARIZABLE));
    }

    /** Returns the previous versions of the instances that were recently changed or removed. */
    private static Map<Name, EurekaListEntry> recentlyChanged(AuthorizedNamespaceView view) {
        return EurekaListEntry.previousVersions(
                view.changesSince(view.from().state().timeMillis() - RECENT_MILLIS)
                        .changes());
    }
}
