package io.serviceregistry.node.eureka;

import io.serviceregistry.node.config.Quoted;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.door.Failures;
import io.serviceregistry.node.service.NamespaceView;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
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

    private static final Duration COPY_AGAIN_AFTER = Duration.ofSeconds(5);

    private final EurekaPeer peer;
    private final LocalSide local;
    private final BlockingQueue<Listed.Name> errands = new LinkedBlockingQueue<>(MAX_ERRANDS);
    private final Set<String> failing = new HashSet<>();
    private @Nullable Outbox outbox;
    private long term;
    private boolean copied;
    private long copyAtNanos;

    PeerLink(EurekaPeer peer, LocalSide local) {
        this.peer = peer;
        this.local = local;
    }

    /** Has this node send an instance with its next turn, leader or not. Any thread. */
    void tell(InstanceKey key) {
        var unused = errands.offer(Listed.Name.of(key));
    }

    void turn() {
        long leading = local.leadingTerm().getAsLong();
        if (leading != term) {
            term = leading;
            outbox = null;
            copied = false;
            copyAtNanos = local.clock().monotonicNanos();
        }
        if (term != 0 || !errands.isEmpty()) {
            attempt("Replication to", this::send);
        }
        if (term != 0 && !copied && local.clock().monotonicNanos() - copyAtNanos >= 0) {
            attempt("The first copy from", this::copy);
            copyAtNanos = local.clock().monotonicNanos() + COPY_AGAIN_AFTER.toNanos();
        }
    }

    private void send() throws IOException {
        List<Listed.Name> asked = List.copyOf(errands); // before the view, which then has what they are about
        NamespaceView view = local.view();
        SortedMap<Listed.Name, Listed> all = Listed.all(view.instances(any -> true));
        outbox(List.of()).register(asked.stream().distinct().map(all::get).filter(Objects::nonNull).toList());
        asked.forEach(done -> errands.remove());
        if (term != 0) {
            if (outbox == null) {
                outbox = outbox(LocalSide.former(view).values());
            }
            outbox.send(all);
        }
    }

    private Outbox outbox(Collection<Listed> removed) {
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
                LOG.warn("{} Eureka at {} fails, and is tried again: {}", what, peer.url(), Quoted.message(Failures.cause(e).toString()));
            }
        }
    }
}
