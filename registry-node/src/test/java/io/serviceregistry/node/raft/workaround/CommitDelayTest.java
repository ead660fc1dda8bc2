package io.serviceregistry.node.raft.workaround;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.ManualClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CommitDelayTest {
    private final ManualClock clock = new ManualClock();
    private final CommitDelay delay = new CommitDelay(clock);
    private long index;

    @Test
    void theCommitOfALoneWriteIsNotDelayed() {
        sendInTime(100);
        for (int write = 0; write < 3; write++) {
            sendAfter(Duration.ofMillis(50));
            assertThat(delay.isActive()).isFalse();
        }
    }

    @Test
    void aCommitWaitsForTheNextEntriesUntilItIsSentOrTheWritesPause() {
        sendInTime(20);
        assertThat(delay.isActive()).isTrue();

        delay.onCommitSent(index);
        assertThat(delay.isActive()).isFalse();

        sendInTime(1);
        assertThat(delay.isActive()).isTrue();
        clock.advance(Duration.ofMillis(20));
        assertThat(delay.isActive()).isFalse();
    }

    @Test
    void aCallerThatWaitsForTheFollowerAfterEachWriteIsSeldomDelayed() {
        int delayed = 0;
        for (int write = 0; write < 1_000; write++) {
            delay.onCommitted(index);
            long waitMillis = delay.remainingMillis();
            delayed += waitMillis > 0 ? 1 : 0;
            sendAfter(Duration.ofMillis(waitMillis + 1));
        }

        assertThat(delayed).isBetween(1, 60);
    }

    @Test
    void theSecondLateBatchEndsTheDelays() {
        sendInTime(100);

        sendAfter(Duration.ofMillis(12));
        assertThat(delay.isActive()).isTrue();

        sendAfter(Duration.ofMillis(12));
        assertThat(delay.isActive()).isFalse();
    }

    @Test
    void aReadEndsTheDelayUntilItsIndexIsSent() {
        sendInTime(20);
        assertThat(delay.want(index - 1)).isFalse();
        assertThat(delay.isActive()).isTrue();

        assertThat(delay.want(index)).isTrue();
        assertThat(delay.isActive()).isFalse();

        sendInTime(1);
        assertThat(delay.isActive()).isTrue();
    }

    @Test
    void theWaitStartsAtTheCommitHoweverLongTheRoundTook() {
        sendInTime(20);
        clock.advance(Duration.ofMillis(5));
        delay.onCommitted(index);
        assertThat(delay.remainingMillis()).isEqualTo(10);

        clock.advance(Duration.ofNanos(9_500_000));
        delay.onCommitted(index); // the response of another follower
        assertThat(delay.remainingMillis()).isEqualTo(1);
        clock.advance(Duration.ofNanos(500_000));
        assertThat(delay.remainingMillis()).isZero();
    }

    @Test
    void aLaterCommitDoesNotExtendTheWaitOfAnEarlierOne() {
        sendInTime(20);
        delay.onEntriesSent(index + 1);
        delay.onCommitted(index);

        clock.advance(Duration.ofMillis(8));
        delay.onCommitted(index + 1);

        assertThat(delay.remainingMillis()).isEqualTo(2);
    }

    @Test
    void aReadEndsTheWait() {
        sendInTime(20);
        delay.onCommitted(index);

        assertThat(delay.want(index)).isTrue();

        assertThat(delay.remainingMillis()).isZero();
    }

    private void sendInTime(int batches) {
        for (int batch = 0; batch < batches; batch++) {
            sendAfter(Duration.ofMillis(1));
        }
    }

    /** Commits the last entry. After a pause, sends the next one together with that commit index. */
    private void sendAfter(Duration pause) {
        delay.onCommitted(index);
        clock.advance(pause);
        delay.onCommitSent(index);
        delay.onEntriesSent(++index);
    }
}
