package io.serviceregistry.node.raft.workaround.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ElectionTimerTest {
    private static final Duration MIN = Duration.ofMillis(500);
    private static final Duration MAX = Duration.ofMillis(1_000);
    private static final Duration POLL = Duration.ofMillis(20);
    private static final int ROUNDS = 200;

    private final ManualClock clock = new ManualClock();
    private final ElectionTimer timer = new ElectionTimer(clock, new SplittableRandom(1), MIN, MAX);
    private long contactNanos = clock.monotonicNanos();

    @Test
    void aSingleFollowerTimesOutInTheFirstQuarterOfTheRange() {
        assertThat(timeoutsMillis())
                .allMatch(millis -> millis >= 500 && millis <= 645)
                .anyMatch(millis -> millis > 600);
    }

    @Test
    void followersHaveDisjointSlots() {
        timer.assignSlot("n1", List.of("n3", "n1"));
        assertThat(timeoutsMillis()).allMatch(millis -> millis >= 500 && millis <= 583);
        timer.assignSlot("n3", List.of("n3", "n1"));
        assertThat(timeoutsMillis()).allMatch(millis -> millis >= 750 && millis <= 833);
        timer.assignSlot("n5", List.of("n5", "n1", "n4", "n2"));
        assertThat(timeoutsMillis()).allMatch(millis -> millis >= 875 && millis <= 927);
        timer.assignSlot("n9", List.of("n1")); // not a voter, so the slot is unchanged
        assertThat(timeoutsMillis()).allMatch(millis -> millis >= 875 && millis <= 927);
    }

    /** Returns the observed election timeouts of many rounds, rounded up to the next poll. */
    private List<Long> timeoutsMillis() {
        heartbeat(Duration.ZERO);
        List<Long> millis = new ArrayList<>();
        for (int i = 0; i < ROUNDS; i++) {
            clock.advance(POLL);
            heartbeat(Duration.ofMillis(37 * i % 250));
            long lastContact = contactNanos;
            while (!poll()) {
                clock.advance(POLL);
            }
            timer.reset();
            millis.add(Duration.ofNanos(clock.monotonicNanos() - lastContact).toMillis());
        }
        return millis;
    }

    @Test
    void heartbeatsRestartTheTimer() {
        for (int i = 0; i < 1_000; i++) {
            clock.advance(POLL);
            if (i % 12 == 0) {
                heartbeat(Duration.ZERO);
            }
            assertThat(poll()).isFalse();
        }
    }

    @Test
    void aProcessPauseRestartsTheTimer() {
        poll();
        clock.advance(Duration.ofSeconds(10));
        assertThat(poll()).isFalse();
        clock.advance(POLL);
        assertThat(poll()).isFalse();
    }

    @Test
    void aFollowerSleepsThroughHeartbeats() {
        int polls = 0;
        for (long endNanos = contactNanos + Duration.ofSeconds(10).toNanos(); contactNanos < endNanos; polls++) {
            clock.advance(timer.nextPollDelay());
            long beatNanos = MIN.toNanos() / 2;
            contactNanos += (clock.monotonicNanos() - contactNanos) / beatNanos * beatNanos;
            assertThat(poll()).isFalse();
        }
        assertThat(polls).isLessThan(50);
    }

    @Test
    void sleepingDoesNotDelayTheElection() {
        for (int i = 0; i < ROUNDS; i++) {
            clock.advance(timer.nextPollDelay().dividedBy(3));
            heartbeat(Duration.ZERO);
            do {
                clock.advance(timer.nextPollDelay());
            } while (!poll());
            assertThat(Duration.ofNanos(clock.monotonicNanos() - contactNanos)).isBetween(MIN, Duration.ofMillis(625));
            timer.reset();
        }
    }

    @Test
    void aLeaderThatWasPausedTooGetsTimeForItsNextHeartbeat() {
        clock.advance(timer.nextPollDelay().plusMillis(290));
        assertThat(poll()).isFalse();
        clock.advance(Duration.ofMillis(90));
        assertThat(poll()).isFalse();
        clock.advance(Duration.ofMillis(10));
        assertThat(poll()).isTrue();
    }

    /** Simulates a heartbeat, and then keeps polling for the given time. */
    private void heartbeat(Duration ago) {
        contactNanos = clock.monotonicNanos();
        poll();
        for (long left = ago.toMillis(); left > 0; left -= POLL.toMillis()) {
            clock.advance(POLL);
            poll();
        }
    }

    private boolean poll() {
        return timer.isExpired(Duration.ofNanos(clock.monotonicNanos() - contactNanos));
    }
}
