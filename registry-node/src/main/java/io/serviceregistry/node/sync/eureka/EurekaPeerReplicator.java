package io.serviceregistry.node.sync.eureka;

import io.serviceregistry.node.api.view.NamespaceView;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.eureka.EurekaContext;
import io.serviceregistry.node.protocol.eureka.model.EurekaListEntry;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates with one Eureka server. The leader imports the server's instances once per term, and continuously exports the registry's own.
 * Each term starts from the replicated state alone. Changes from the server arrive through {@code EurekaReplicationBatch}, on any node.
 *
 * <p>{@link #runRound} blocks, and must be called by one thread at a time.
 */
public final class EurekaPeerReplicator {
    private static final Logger LOG = LoggerFactory.getLogger(EurekaPeerReplicator.class);

    /**
     * Maximum number of instances queued for forwarding. Further ones are dropped; the leader's next heartbeat detects instances that the
     * server lacks.
     */
    private static final int MAX_PENDING_FORWARDS = 10_000;

    /** Maximum delay before a failed initial import is retried. Below this limit, the delay equals the age of the term. */
    private static final Duration MAX_IMPORT_BACKOFF = Duration.ofSeconds(30);

    private final EurekaPeerClient peer;
    private final EurekaContext context;
    private final BlockingQueue<EurekaListEntry> pendingForwards = new LinkedBlockingQueue<>(MAX_PENDING_FORWARDS);
    private final Set<String> failing = new HashSet<>();
    private @Nullable EurekaExporter exporter;
    private long term;
    private boolean imported;
    private long termStartNanos;
    private long nextImportNanos;

    public EurekaPeerReplicator(EurekaPeerClient peer, EurekaContext context) {
        this.peer = peer;
        this.context = context;
    }

    /**
     * Queues an instance, so that the next round sends its current state or its cancellation even if this node is not the leader.
     * Thread-safe.
     */
    public void forward(EurekaListEntry listed) {
        var unused = pendingForwards.offer(listed);
    }

    public void runRound() {
        long leaderTerm = context.leaderTerm().getAsLong();
        if (leaderTerm != term) {
            term = leaderTerm;
            exporter = null;
            imported = false;
            termStartNanos = context.clock().monotonicNanos();
            nextImportNanos = termStartNanos;
        }
        if (!pendingForwards.isEmpty()) {
            attempt("Forwarding to", this::forwardPending);
        }
        if (term != 0) {
            attempt("Replication to", this::export);
        }
        if (term != 0 && !imported && context.clock().monotonicNanos() - nextImportNanos >= 0) {
            attempt("Initial import from", this::runImport);
            long nowNanos = context.clock().monotonicNanos();
            nextImportNanos = nowNanos + Math.min(nowNanos - termStartNanos, MAX_IMPORT_BACKOFF.toNanos());
        }
    }

    private void forwardPending() throws IOException {
        List<EurekaListEntry> pending =
                List.copyOf(pendingForwards); // before reading the view, so that the view includes these changes
        SortedMap<EurekaListEntry.Name, EurekaListEntry> all =
                EurekaListEntry.byName(context.view().instances(any -> true));
        EurekaExporter oneOff = exporter(pending.stream().filter(EurekaListEntry::deleted));
        oneOff.register(
                pending.stream()
                        .filter(entry -> !entry.deleted())
                        .map(EurekaListEntry::name)
                        .distinct()
                        .map(all::get)
                        .filter(Objects::nonNull)
                        .toList(),
                new SharedEurekaInstanceIds(all.values()));
        oneOff.cancelAllExcept(all);
        pending.forEach(done -> pendingForwards.remove());
    }

    /**
     * Exports all changes and due heartbeats. A new leader also cancels recently removed instances, which the previous leader may have
     * missed.
     */
    private void export() throws IOException {
        NamespaceView view = context.view();
        SortedMap<EurekaListEntry.Name, EurekaListEntry> all = EurekaListEntry.byName(view.instances(any -> true));
        List<EurekaListEntry> own =
                all.values().stream().filter(EurekaListEntry::isLocal).toList();
        EurekaExporter termExporter = exporter == null
                ? exporter(EurekaContext.recentlyChanged(view).values().stream().filter(EurekaListEntry::isLocal))
                : exporter;
        exporter = termExporter;
        SharedEurekaInstanceIds ids = new SharedEurekaInstanceIds(all.values());
        attempt("Sending status overrides to", () -> termExporter.handOverOverrides(all, ids));
        attempt("Sending cancellations to", () -> termExporter.cancelAllExcept(all));
        attempt("Sending heartbeats to", () -> termExporter.renew(own));
        termExporter.register(own, ids);
    }

    private EurekaExporter exporter(Stream<EurekaListEntry> removed) {
        return new EurekaExporter(peer, context.clusterId(), context.clock(), removed);
    }

    private void runImport() throws IOException {
        new EurekaInitialImport(context).importFrom(peer);
        imported = true;
        LOG.info("Imported the instances of Eureka at {}", peer.url());
    }

    private interface Step {
        void run() throws IOException;
    }

    /** Runs a replication step, and logs only its first failure and its recovery. */
    private void attempt(String stepName, Step step) {
        try {
            step.run();
            if (failing.remove(stepName)) {
                LOG.info("{} Eureka at {} has recovered", stepName, peer.url());
            }
        } catch (IOException | RuntimeException e) {
            if (!Thread.currentThread().isInterrupted() && failing.add(stepName)) {
                LOG.warn(
                        "{} Eureka at {} failed and will be retried: {}",
                        stepName,
                        peer.url(),
                        MessageEscaper.escapeMessage(ApiErrors.cause(e).toString()));
            }
        }
    }
}
