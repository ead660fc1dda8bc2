package io.serviceregistry.node.raft;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects, from one check per second, that a thread which every write needs has work but completes none of it. Raft does not notice that,
 * because other threads send its heartbeats.
 *
 * <p>Like {@link RaftWatchdog}, it counts checks instead of elapsed time, so that a process pause is no stall. Neither is overload, in which
 * work completes slowly, nor a lost quorum, in which there is no work. Checks do not count while the disk is slow, because the threads may
 * wait for it inside Ratis, and a stuck disk ends the process anyway.
 *
 * <p>One thread must call {@link #check}. The other methods are thread-safe.
 */
public final class ThreadWatchdog {
    /** Consecutive checks without progress before a thread counts as stalled. */
    static final int STALLED_CHECKS = 5;

    /** The limit doubles after each stall up to this value. Otherwise a long task at the start of each term would depose every leader. */
    static final int MAX_STALLED_CHECKS = 40;

    /** Checks without a stall after which the limit returns to {@link #STALLED_CHECKS}. */
    static final int RESET_CHECKS = 600;

    /** Consecutive checks without progress before the node should be restarted. */
    static final int FAILED_CHECKS = 60;

    private static final Logger LOG = LoggerFactory.getLogger(ThreadWatchdog.class);

    private final List<Watched> threads = new ArrayList<>();
    private final BooleanSupplier isDiskSlow;

    private int allowedChecks = STALLED_CHECKS;
    private int checksSinceStall;
    private volatile Optional<String> stall = Optional.empty();
    private volatile boolean failed;

    public ThreadWatchdog(BooleanSupplier isDiskSlow) {
        this.isDiskSlow = isDiskSlow;
    }

    /**
     * Adds a thread or a pool. Must be called before the first check. The arguments must not block.
     *
     * @param progress returns a value that changes whenever work completes
     * @param hasWork returns whether work is in progress or waiting
     */
    public ThreadWatchdog watch(String name, LongSupplier progress, BooleanSupplier hasWork) {
        threads.add(new Watched(name, progress, hasWork));
        return this;
    }

    /** Returns a description of the stalled thread, or empty if all threads make progress. */
    public Optional<String> stall() {
        return stall;
    }

    /** Returns a description of a stall that has lasted so long that the node should be restarted, or empty if there is none. */
    public Optional<String> failure() {
        return failed ? stall : Optional.empty();
    }

    /** Performs one check, and returns whether a thread is stalled. */
    public boolean check() {
        boolean counts = !isDiskSlow.getAsBoolean();
        threads.forEach(thread -> thread.check(counts));
        Watched worst = Collections.max(threads, Comparator.comparingInt(thread -> thread.checksWithoutProgress));
        boolean wasStalled = stall.isPresent();
        boolean stalled = worst.checksWithoutProgress >= allowedChecks;
        failed = worst.checksWithoutProgress >= FAILED_CHECKS;
        stall = stalled
                ? Optional.of(
                        "the " + worst.name + " thread has made no progress for " + worst.checksWithoutProgress + " s")
                : Optional.empty();
        checksSinceStall = stalled ? 0 : Math.min(RESET_CHECKS, checksSinceStall + 1);
        if (stalled && !wasStalled) {
            LOG.error(
                    "This node is not ready and cannot lead: {} (take a thread dump with jcmd PID Thread.print)",
                    stall.orElseThrow());
        } else if (wasStalled && !stalled) {
            allowedChecks = Math.min(2 * allowedChecks, MAX_STALLED_CHECKS);
            LOG.info("All threads make progress again");
        } else if (checksSinceStall == RESET_CHECKS) {
            allowedChecks = STALLED_CHECKS;
        }
        return stalled;
    }

    private static final class Watched {
        private final String name;
        private final LongSupplier progress;
        private final BooleanSupplier hasWork;
        private long lastProgress;
        private int checksWithoutProgress;

        Watched(String name, LongSupplier progress, BooleanSupplier hasWork) {
            this.name = name;
            this.progress = progress;
            this.hasWork = hasWork;
        }

        void check(boolean counts) {
            long now = progress.getAsLong();
            if (now != lastProgress || !hasWork.getAsBoolean()) {
                checksWithoutProgress = 0;
            } else if (counts) {
                checksWithoutProgress++;
            }
            lastProgress = now;
        }
    }
}
