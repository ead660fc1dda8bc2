package io.serviceregistry.node.eureka;

import io.serviceregistry.node.config.Quoted;
import io.serviceregistry.node.door.Failures;
import io.serviceregistry.node.service.NamespaceView;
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
 * Each term starts from the replicated state alone. Changes from the server arrive through {@link Batch}, on any node.
 *
 * <p>{@link #turn} blocks, and must be called by one thread at a time.
 */
final class PeerLink {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);

    /**
     * Maximum number of instances queued for forwarding. Further ones are dropped; the leader's next heartbeat detects instances that the
     * server lacks.
     */
    private static final int MAX_ERRANDS = 10_000;

    /** Maximum delay before a failed initial import is retried. Below this limit, the delay equals the age of the term. */
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

    private final EurekaPeer peer;
    private final LocalSide local;
    private final BlockingQueue<Listed> errands = new LinkedBlockingQueue<>(MAX_ERRANDS);
    private final Set<String> failing = new HashSet<>();
    private @Nullable Outbox outbox;
    private long term;
    private boolean copied;
    private long termAtNanos;
    private long copyAtNanos;

    PeerLink(EurekaPeer peer, LocalSide local) {
        this.peer = peer;
        this.local = local;
    }

    /**
     * Queues an instance, so that the next round sends its current state or its cancellation even if this node is not the leader.
     * Thread-safe.
     */
    void tell(Listed listed) {
        var unused = errands.offer(listed);
    }

    void turn() {
        long leading = local.leadingTerm().getAsLong();
        if (leading != term) {
            term = leading;
            outbox = null;
            copied = false;
            termAtNanos = local.clock().monotonicNanos();
            copyAtNanos = termAtNanos;
        }
        if (!errands.isEmpty()) {
            attempt("Forwarding to", this::runErrands);
        }
        if (term != 0) {
            attempt("Replication to", this::send);
        }
        if (term != 0 && !copied && local.clock().monotonicNanos() - copyAtNanos >= 0) {
            attempt("Initial import from", this::copy);
            long nowNanos = local.clock().monotonicNanos();
            copyAtNanos = nowNanos + Math.min(nowNanos - termAtNanos, LONGEST_PAUSE.toNanos());
        }
    }

    private void runErrands() throws IOException {
        List<Listed> asked = List.copyOf(errands); // before reading the view, so that the view includes these changes
        SortedMap<Listed.Name, Listed> all = Listed.all(local.view().instances(any -> true));
        Outbox once = outbox(asked.stream().filter(Listed::deleted));
        once.register(
                asked.stream()
                        .filter(errand -> !errand.deleted())
                        .map(Listed::name)
                        .distinct()
                        .map(all::get)
                        .filter(Objects::nonNull)
                        .toList(),
                new SharedIds(all.values()));
        once.cancelAllBut(all);
        asked.forEach(done -> errands.remove());
    }

    /**
     * Exports all changes and due heartbeats. A new leader also cancels recently removed instances, which the previous leader may have
     * missed.
     */
    private void send() throws IOException {
        NamespaceView view = local.view();
        SortedMap<Listed.Name, Listed> all = Listed.all(view.instances(any -> true));
        List<Listed> own = all.values().stream().filter(Listed::isOwn).toList();
        Outbox ofTheTerm =
                outbox == null ? outbox(LocalSide.former(view).values().stream().filter(Listed::isOwn)) : outbox;
        outbox = ofTheTerm;
        SharedIds ids = new SharedIds(all.values());
        attempt("Sending status overrides to", () -> ofTheTerm.handOverOverrides(all, ids));
        attempt("Sending cancellations to", () -> ofTheTerm.cancelAllBut(all));
        attempt("Sending heartbeats to", () -> ofTheTerm.renew(own));
        ofTheTerm.register(own, ids);
    }

    private Outbox outbox(Stream<Listed> removed) {
        return new Outbox(peer, local.clusterId(), local.clock(), removed);
    }

    private void copy() throws IOException {
        new FirstCopy(local).from(peer);
        copied = true;
        LOG.info("Imported the instances of Eureka at {}", peer.url());
    }

    private interface Step {
        void run() throws IOException;
    }

    /** Runs a replication step, and logs only its first failure and its recovery. */
    private void attempt(String what, Step step) {
        try {
            step.run();
            if (failing.remove(what)) {
                LOG.info("{} Eureka at {} has recovered", what, peer.url());
            }
        } catch (IOException | RuntimeException e) {
            if (!Thread.currentThread().isInterrupted() && failing.add(what)) {
                LOG.warn(
                        "{} Eureka at {} failed and will be retried: {}",
                        what,
                        peer.url(),
                        Quoted.message(Failures.cause(e).toString()));
            }
        }
    }
}
