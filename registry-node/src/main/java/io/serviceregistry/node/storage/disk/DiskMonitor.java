package io.serviceregistry.node.storage.disk;

import io.serviceregistry.node.fault.FaultHandler;
import io.serviceregistry.node.fault.FaultKind;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a slow or stuck disk on this node, and then transfers leadership or stops the node.
 *
 * <pre>
 * healthy to slow     a write has been pending for {@code slowAfter}
 * slow    to healthy  no write has been pending that long for {@link #RECOVERY_PERIOD}
 * any     to failed   a write has been pending for {@code failedAfter}: the node exits
 * </pre>
 *
 * <p><b>A leader transfers leadership</b> if an entry has been pending on its own disk for {@code slowAfter}, and the followers that have
 * persisted it several times faster ({@link FollowerLeadTracker}) form a majority on their own. The target is the follower with
 * the highest acknowledged index. If the majority needs this disk, because other nodes are as slow or down, the leader stays: a transfer
 * would not help, and a new term adds writes on every disk. A slow node may still be elected, since it may be the only one with a
 * sufficiently up-to-date log; it transfers leadership again as soon as that helps.
 *
 * <p><b>Time is measured in ticks:</b> a delayed tick counts as two ticks at most, so that a process pause or CPU starvation is not
 * mistaken for a slow disk.
 *
 * <p>{@link #tick} must be called by one thread, and does not block. Calls that may block on the disk run on another thread, and a poll
 * that does not return also counts as a stuck disk. The other methods are thread-safe.
 */
public final class DiskMonitor {
    /** The interval between two calls of {@link #tick}. */
    public static final Duration TICK = Duration.ofMillis(100);

    /** Time without a slow write after which the disk counts as healthy again, so that intermittent stalls do not make the state flap. */
    static final Duration RECOVERY_PERIOD = Duration.ofSeconds(10);

    /** Minimum interval between attempts to transfer leadership, since the leader accepts no writes during an attempt. */
    static final Duration RETRY_AFTER = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(DiskMonitor.class);

    private final MonitoredDisk disk;
    private final Duration slowAfter;
    private final Duration failedAfter;
    private final FaultHandler faults;
    private final Clock clock;
    private final Executor blockingExecutor;

    private final DiskBacklogTracker log = new DiskBacklogTracker();
    private final DiskBacklogTracker votes = new DiskBacklogTracker();
    private final DiskBacklogTracker polls = new DiskBacklogTracker();
    private final AtomicLong pollsDone = new AtomicLong();
    private final FollowerLeadTracker followers;
    private volatile DiskProgress lastProgress = DiskProgress.NONE;
    private volatile boolean stopped;
    private volatile long nowNanos;
    private volatile long slowSinceNanos;
    private volatile boolean slow;
    private long readAtNanos;
    private long pollsStarted;
    private long lastSlowNanos;

    private long nextAttemptNanos;

    /**
     * @param slowAfter the time after which a pending write marks the disk as slow
     * @param failedAfter the time after which a pending write makes the node exit
     * @param blockingExecutor a serial executor with a dedicated thread, which may block on disk I/O
     */
    public DiskMonitor(
            MonitoredDisk disk,
            Duration slowAfter,
            Duration failedAfter,
            FaultHandler faults,
            Clock clock,
            Executor blockingExecutor) {
        this.disk = disk;
        this.slowAfter = slowAfter;
        this.followers = new FollowerLeadTracker(slowAfter);
        this.failedAfter = failedAfter;
        this.faults = faults;
        this.clock = clock;
        this.blockingExecutor = blockingExecutor;
        this.readAtNanos = clock.monotonicNanos();
    }

    /** Polls the progress of the disk, and reacts if it is slow or stuck. Must be called every {@link #TICK}. */
    public void tick() {
        if (stopped) {
            return;
        }
        advance();
        poll();
        DiskProgress progress = lastProgress;
        log.observe(nowNanos, progress.logAppended(), progress.logFlushed());
        votes.observe(nowNanos, progress.votesStarted(), progress.votesWritten());
        polls.observe(nowNanos, pollsStarted, pollsDone.get());
        updateSlowState(Math.max(log.ageNanos(nowNanos), votes.ageNanos(nowNanos)));
        maybeTransferLeadership(progress);
        failIfStuck();
    }

    private void advance() {
        long readNanos = clock.monotonicNanos();
        nowNanos += Math.min(readNanos - readAtNanos, 2 * TICK.toNanos());
        readAtNanos = readNanos;
    }

    private void poll() {
        if (pollsDone.get() < pollsStarted) {
            return; // the previous poll has not returned
        }
        pollsStarted++;
        blockingExecutor.execute(() -> {
            try {
                lastProgress = disk.progress();
            } catch (IllegalStateException e) {
                LOG.debug("The log is not open", e);
            } finally {
                pollsDone.incrementAndGet();
            }
        });
    }

    private void updateSlowState(long ageNanos) {
        if (ageNanos >= slowAfter.toNanos()) {
            lastSlowNanos = nowNanos;
            if (!slow) {
                slowSinceNanos = nowNanos - ageNanos;
                slow = true;
                LOG.warn("The disk is slow: a write has been waiting for fsync for {} ms", millis(ageNanos));
            }
        } else if (slow && nowNanos - lastSlowNanos >= RECOVERY_PERIOD.toNanos()) {
            slow = false;
            LOG.info("The disk has recovered: it was slow for {} ms", millis(lastSlowNanos - slowSinceNanos));
        }
    }

    private void maybeTransferLeadership(DiskProgress progress) {
        Map<String, Long> acknowledged =
                progress.logAppended() > progress.logFlushed() ? disk.followerIndexes() : Map.of();
        List<String> ahead = followers.observe(nowNanos, progress, acknowledged);
        int voters = acknowledged.size() + 1;
        if (ahead.size() <= voters / 2) {
            return; // the majority needs this disk to commit
        }
        Optional<String> best = acknowledged.entrySet().stream()
                .filter(follower -> ahead.contains(follower.getKey()))
                .max(Map.Entry.<String, Long>comparingByValue().thenComparing(Map.Entry.comparingByKey()))
                .map(Map.Entry::getKey);
        if (slow && best.isPresent() && nowNanos - nextAttemptNanos >= 0) {
            nextAttemptNanos = nowNanos + RETRY_AFTER.toNanos();
            startTransfer(best.get());
        }
    }

    private void startTransfer(String follower) {
        LOG.warn("The disk is slow: transferring leadership to {}, whose disk is faster", follower);
        blockingExecutor.execute(() -> {
            var unused = disk.transferLeadership(follower).whenComplete((done, failure) -> {
                if (failure == null) {
                    LOG.info("Transferred leadership to {}", follower);
                } else {
                    LOG.warn("Failed to transfer leadership to {}: {}", follower, failure.toString());
                }
            });
        });
    }

    private void failIfStuck() {
        long limitNanos = failedAfter.toNanos();
        if (log.ageNanos(nowNanos) >= limitNanos) {
            fail("entry " + log.awaited() + " of the log");
        } else if (votes.ageNanos(nowNanos) >= limitNanos) {
            fail("term and vote");
        } else if (polls.ageNanos(nowNanos) >= limitNanos) {
            fail("a poll of the log");
        }
    }

    private void fail(String operation) {
        stopped = true;
        faults.onFault(
                FaultKind.DISK_FAILED,
                "the disk is stuck: " + operation + " has been pending for " + failedAfter.toMillis() + " ms",
                null);
    }

    /** Returns how long the disk has been slow, or empty if it is healthy. */
    public OptionalLong slowMillis() {
        return slow ? OptionalLong.of(millis(nowNanos - slowSinceNanos)) : OptionalLong.empty();
    }

    /** Stops monitoring the disk, so that the Raft log may be closed. */
    public void stop() {
        stopped = true;
    }

    private static long millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }
}
