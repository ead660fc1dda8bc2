package io.serviceregistry.node.raft;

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
 * <p>The caller sleeps until shortly before the timeout can expire ({@link #untilNextLook}), and then polls. The polling phase is never
 * skipped, however late the caller wakes up, so that after a pause of all nodes the leader's next heartbeat arrives within it.
 *
 * <p>The timer restarts if this process was suspended or starved of CPU. Confined to one thread.
 */
final class LeaderSilence {
    /** A poll that is late by more than this indicates that the process was paused. */
    private static final long PAUSED_NANOS = Duration.ofMillis(300).toNanos();

    private static final long POLL_NANOS = Duration.ofMillis(20).toNanos();
    private static final int RANDOM_PART = 4;

    /** The caller polls during the last 1/n of the minimum election timeout before an election is due. */
    private static final int POLLED_PART = 5;

    private final Clock clock;
    private final RandomGenerator random;
    private final long leastNanos;
    private final long mostNanos;
    private int turn;
    private int turns = 1;
    private long plannedNanos;
    private boolean sleeping;
    private long listeningSinceNanos;
    private long bearableNanos;

    LeaderSilence(Clock clock, RandomGenerator random, Duration electionTimeoutMin, Duration electionTimeoutMax) {
        this.clock = clock;
        this.random = random;
        this.leastNanos = electionTimeoutMin.toNanos();
        this.mostNanos = electionTimeoutMax.toNanos();
        beginAnew();
    }

    /** Restarts the election timer with a full timeout, for example after an election attempt. */
    void beginAnew() {
        plannedNanos = clock.monotonicNanos();
        sleeping = false;
        listenFrom(plannedNanos);
    }

    /** Assigns this follower its time slot by the order of the follower ids. Takes effect when the timer next restarts. */
    void takeTurn(String follower, Collection<String> followers) {
        if (followers.contains(follower)) { // a non-voter starts no elections
            turn = (int) followers.stream()
                    .filter(other -> other.compareTo(follower) < 0)
                    .count();
            turns = followers.size();
        }
    }

    /** Polls the timer, and returns whether an election is due. */
    boolean isTooLong(Duration sinceHeard) {
        long now = clock.monotonicNanos();
        if (now - plannedNanos > PAUSED_NANOS) {
            beginAnew();
            return false;
        }
        plannedNanos = now;
        long heardNanos = now - sinceHeard.toNanos();
        if (heardNanos - listeningSinceNanos > 0) {
            listenFrom(heardNanos);
        }
        if (sleeping) {
            sleeping = false;
            bearableNanos = Math.max(bearableNanos, now - listeningSinceNanos + leastNanos / POLLED_PART);
        }
        return now - listeningSinceNanos >= bearableNanos;
    }

    /** Plans the next poll of the timer, and returns the delay until then. */
    Duration untilNextLook() {
        long now = clock.monotonicNanos();
        long leftNanos = listeningSinceNanos + bearableNanos - now;
        long sleepNanos = leftNanos - leastNanos / POLLED_PART;
        sleeping = sleepNanos > 0;
        long delayNanos = sleeping ? sleepNanos : leftNanos > 0 ? Math.min(leftNanos, POLL_NANOS) : POLL_NANOS;
        plannedNanos = now + delayNanos;
        return Duration.ofNanos(delayNanos);
    }

    private void listenFrom(long nanos) {
        listeningSinceNanos = nanos;
        long partNanos = (mostNanos - leastNanos) / turns;
        bearableNanos = leastNanos + turn * partNanos + random.nextLong(partNanos / RANDOM_PART + 1);
    }
}
