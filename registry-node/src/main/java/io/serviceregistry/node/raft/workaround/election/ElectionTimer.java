package io.serviceregistry.node.raft.workaround.election;

import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.random.RandomGenerator;

/**
 * Determines when a follower has had no contact with its leader for long enough to start an election. The timeout lies between the minimum
 * and maximum election timeouts, and is drawn again after each contact.
 *
 * <p>That range is divided into one slot per follower, and each follower picks a random time in the first quarter of its slot. So the first
 * follower starts soon, and no two start at once and split the vote. If the first is also down or lags behind, the next one follows.
 * Followers need not agree on the slots: disagreement only makes simultaneous elections more likely.
 *
 * <p>The caller sleeps until shortly before the timeout can expire ({@link #nextPollDelay}), and then polls. The polling phase is never
 * skipped, however late the caller wakes up, so that after a pause of all nodes the leader's next heartbeat arrives within it.
 *
 * <p>The timer restarts if this process was suspended or starved of CPU. Confined to one thread.
 */
final class ElectionTimer {
    /** A poll that is late by more than this indicates that the process was paused. */
    private static final long PAUSED_NANOS = Duration.ofMillis(300).toNanos();

    private static final long POLL_NANOS = Duration.ofMillis(20).toNanos();
    private static final int RANDOM_PART = 4;

    /** The caller polls during the last 1/n of the minimum election timeout before an election is due. */
    private static final int POLLED_PART = 5;

    private final Clock clock;
    private final RandomGenerator random;
    private final long minNanos;
    private final long maxNanos;
    private int slot;
    private int slots = 1;
    private long plannedNanos;
    private boolean sleeping;
    private long startNanos;
    private long timeoutNanos;

    ElectionTimer(Clock clock, RandomGenerator random, Duration electionTimeoutMin, Duration electionTimeoutMax) {
        this.clock = clock;
        this.random = random;
        this.minNanos = electionTimeoutMin.toNanos();
        this.maxNanos = electionTimeoutMax.toNanos();
        reset();
    }

    /** Restarts the election timer with a full timeout, for example after an election attempt. */
    void reset() {
        plannedNanos = clock.monotonicNanos();
        sleeping = false;
        restartAt(plannedNanos);
    }

    /** Assigns this follower its time slot by the order of the follower ids. Takes effect when the timer next restarts. */
    void assignSlot(String follower, Collection<String> followers) {
        if (followers.contains(follower)) { // a non-voter starts no elections
            slot = (int) followers.stream()
                    .filter(other -> other.compareTo(follower) < 0)
                    .count();
            slots = followers.size();
        }
    }

    /** Polls the timer, and returns whether an election is due. */
    boolean isExpired(Duration sinceContact) {
        long now = clock.monotonicNanos();
        if (now - plannedNanos > PAUSED_NANOS) {
            reset();
            return false;
        }
        plannedNanos = now;
        long contactNanos = now - sinceContact.toNanos();
        if (contactNanos - startNanos > 0) {
            restartAt(contactNanos);
        }
        if (sleeping) {
            sleeping = false;
            timeoutNanos = Math.max(timeoutNanos, now - startNanos + minNanos / POLLED_PART);
        }
        return now - startNanos >= timeoutNanos;
    }

    /** Plans the next poll of the timer, and returns the delay until then. */
    Duration nextPollDelay() {
        long now = clock.monotonicNanos();
        long leftNanos = startNanos + timeoutNanos - now;
        long sleepNanos = leftNanos - minNanos / POLLED_PART;
        sleeping = sleepNanos > 0;
        long delayNanos = sleeping ? sleepNanos : leftNanos > 0 ? Math.min(leftNanos, POLL_NANOS) : POLL_NANOS;
        plannedNanos = now + delayNanos;
        return Duration.ofNanos(delayNanos);
    }

    private void restartAt(long nanos) {
        startNanos = nanos;
        long partNanos = (maxNanos - minNanos) / slots;
        timeoutNanos = minNanos + slot * partNanos + random.nextLong(partNanos / RANDOM_PART + 1);
    }
}
