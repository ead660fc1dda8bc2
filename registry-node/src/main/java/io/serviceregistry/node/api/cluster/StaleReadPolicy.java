package io.serviceregistry.node.api.cluster;

import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.LocalLogReader;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.time.Clock;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a restarted node that has not caught up serves the state on its disk to callers that accept stale data. {@link
 * ReadinessPolicy} consults it only until the node has caught up. Thread-safe, never blocks.
 */
public final class StaleReadPolicy {
    private static final Logger LOG = LoggerFactory.getLogger(StaleReadPolicy.class);

    /** Added to the election timeout: the time for a leader to reconnect. An ordinary restart ends before it. */
    private static final Duration RECONNECT_TIME = Duration.ofSeconds(3);

    private final LocalLogReader log;
    private final ConsensusView consensus;
    private final ViewPublisher views;
    private final long waitNanos;
    private final Clock clock;
    private final Executor disk;
    private final AtomicBoolean checking = new AtomicBoolean();
    private volatile @Nullable UnappliedRevocations revocations;
    private volatile boolean isolated;

    // The end of the log when it was last scanned. Accessed only by check().
    private LocalLogReader.@Nullable End examined;
    private long leaderlessSinceNanos;

    /** @param disk reads the log, and may block */
    public StaleReadPolicy(
            LocalLogReader log,
            ConsensusView consensus,
            ViewPublisher views,
            Duration electionTimeout,
            Clock clock,
            Executor disk) {
        this.log = log;
        this.consensus = consensus;
        this.views = views;
        this.waitNanos = electionTimeout.plus(RECONNECT_TIME).toNanos();
        this.clock = clock;
        this.disk = disk;
    }

    /**
     * Returns true if the node has applied all that its disk proved committed, and has found no leader for longer than an ordinary
     * restart takes. If there is a leader, other nodes have fresh data.
     */
    boolean areServed() {
        return isolated
                && log.committedAtStart() >= 0
                && isReplayed()
                && consensus.leaderId().isEmpty();
    }

    /** Returns true if an entry that is in the log, but not applied, may reduce these permissions. */
    boolean mayBeRevoked(Permissions rights) {
        UnappliedRevocations known = revocations;
        return known != null && isReplayed()
                ? known.affect(rights)
                : !rights.unenforced() && !rights.grants().isEmpty();
    }

    private boolean isReplayed() {
        return views.current().image().logIndex() >= log.committedAtStart();
    }

    /** Re-evaluates whether stale reads are served. Must be called about once a second after the Raft server has started. */
    void tick() {
        if (checking.compareAndSet(false, true)) {
            disk.execute(() -> {
                try {
                    check();
                } catch (IOException | RuntimeException e) {
                    isolated = false;
                    LOG.warn("Failed to read the end of the log; stale reads are rejected: {}", e.toString());
                } finally {
                    checking.set(false);
                }
            });
        }
    }

    private void check() throws IOException {
        long now = clock.monotonicNanos();
        if (examined == null || consensus.leaderId().isPresent()) {
            leaderlessSinceNanos = now;
        }
        boolean waitedEnough = now - leaderlessSinceNanos >= waitNanos;
        if (examined == null || waitedEnough) {
            examineTail();
        }
        boolean servedBefore = isolated;
        isolated = waitedEnough;
        if (!servedBefore && areServed()) {
            LOG.warn(
                    "No leader since the restart: serving LOCAL reads from log index {}, labelled as of unknown age",
                    views.current().image().logIndex());
        }
    }

    private void examineTail() throws IOException {
        LocalLogReader.End end = log.end();
        if (!end.equals(examined)) {
            UnappliedRevocations found = new UnappliedRevocations();
            log.readAfter(
                    Math.max(log.committedAtStart(), views.current().image().logIndex()), found::add);
            revocations = found;
            examined = end;
        }
    }
}
