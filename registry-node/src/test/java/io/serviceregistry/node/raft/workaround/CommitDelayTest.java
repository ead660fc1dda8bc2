package io.serviceregistry.node.raft.workaround;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.ManualClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CommitDelayTest {
    private final ManualClock clock = new ManualClock();
    private final CommitDelay delay = new CommitDelay(clock);

    @Test
    void theCommitOfALoneWriteIsNotDelayed() {
        for (int index = 1; index <= 3; index++) {
            send(index);
            assertThat(delay.isActive()).isFalse();
            clock.advance(Duration.ofMillis(50));
        }
    }

    @Test
    void aCommitWaitsForTheNextEntriesUntilItIsSentOrTheWritesPause() {
        send(1);
        send(2);
        assertThat(delay.isActive()).isTrue();

        delay.onCommitSent(2);
        assertThat(delay.isActive()).isFalse();

        send(3);
        assertThat(delay.isActive()).isTrue();
        clock.advance(Duration.ofMillis(20));
        assertThat(delay.isActive()).isFalse();
    }

    @Test
    void aReadEndsTheDelayUntilItsIndexIsSent() {
        send(1);
        send(2);
        assertThat(delay.want(1)).isFalse();
        assertThat(delay.isActive()).isTrue();

        assertThat(delay.want(2)).isTrue();
        assertThat(delay.isActive()).isFalse();

        send(3);
        assertThat(delay.isActive()).isTrue();
    }

    @Test
    void theWaitStartsAtTheCommitHoweverLongTheRoundTook() {
        send(1);
        send(2);
        clock.advance(Duration.ofMillis(5));
        delay.onCommitted(2);
        assertThat(delay.remainingMillis()).isEqualTo(2);

        clock.advance(Duration.ofNanos(1_500_000));
        delay.onCommitted(2); // the response of another follower
        assertThat(delay.remainingMillis()).isEqualTo(1);
        clock.advance(Duration.ofNanos(500_000));
        assertThat(delay.remainingMillis()).isZero();
    }

    @Test
    void aReadEndsTheWait() {
        send(1);
        send(2);
        delay.onCommitted(2);

        assertThat(delay.want(2)).isTrue();

        assertThat(delay.remainingMillis()).isZero();
    }

    /** Sends an entry, together with the commit index of the previous one. */
    private void send(long index) {
        clock.advance(Duration.ofMillis(1));
        delay.onCommitSent(index - 1);
        delay.onEntriesSent(index);
    }
}
