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
 * The replication with one Eureka server. The leader copies once what the server has, and keeps it told of the registry's own instances.
 * Each term begins from the state alone. What the server sends comes in through {@link Batch}, on any node.
 *
 * <p>{@link #turn} blocks, and is called by one thread at a time.
 */
final class PeerLink {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);

    /** More are dropped: the leader's next heartbeat finds out what the server lacks. */
    private static final int MAX_ERRANDS = 10_000;

    /** A first copy that fails waits as long again as the term has lasted, up to this. */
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

    /** Has this node send an instance as it then is, or its cancel, with its next turn, leader or not. Any thread. */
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
            attempt("The first copy from", this::copy);
            long nowNanos = local.clock().monotonicNanos();
            copyAtNanos = nowNanos + Math.min(nowNanos - termAtNanos, LONGEST_PAUSE.toNanos());
        }
    }

    private void runErrands() throws IOException {
        List<Listed> asked = List.copyOf(errands); // before the view, which then has what they are about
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

    /** A new leader cancels what was removed lately: the former one may not have. */
    private void send() throws IOException {
        NamespaceView view = local.view();
        SortedMap<Listed.Name, Listed> all = Listed.all(view.instances(any -> true));
        List<Listed> own = all.values().stream().filter(Listed::isOwn).toList();
        Outbox ofTheTerm =
                outbox == null ? outbox(LocalSide.former(view).values().stream().filter(Listed::isOwn)) : outbox;
        outbox = ofTheTerm;
        SharedIds ids = new SharedIds(all.values());
        attempt("Handing overrides to", () -> ofTheTerm.handOverOverrides(all, ids));
        attempt("Cancelling at", () -> ofTheTerm.cancelAllBut(all));
        attempt("Renewing at", () -> ofTheTerm.renew(own));
        ofTheTerm.register(own, ids);
    }

    private Outbox outbox(Stream<Listed> removed) {
        return new Outbox(peer, local.clusterId(), local.clock(), removed);
    }

    private void copy() throws IOException {
        new FirstCopy(local).from(peer);
        copied = true;
        LOG.info("The instances of Eureka at {} are copied", peer.url());
    }

    private interface Step {
        void run() throws IOException;
    }

    /** Logs when a step begins to fail, and when it works again. */
    private void attempt(String what, Step step) {
        try {
            step.run();
            if (failing.remove(what)) {
                LOG.info("{} Eureka at {} works again", what, peer.url());
            }
        } catch (IOException | RuntimeException e) {
            if (!Thread.currentThread().isInterrupted() && failing.add(what)) {
                LOG.warn(
                        "{} Eureka at {} fails, and is tried again: {}",
                        what,
                        peer.url(),
                        Quoted.message(Failures.cause(e).toString()));
            }
        }
    }
}
