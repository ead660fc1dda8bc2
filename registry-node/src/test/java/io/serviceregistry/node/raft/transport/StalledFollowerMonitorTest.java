package io.serviceregistry.node.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

class StalledFollowerMonitorTest {
    private static final RaftPeerId N2 = RaftPeerId.valueOf("n2");

    private final List<Integer> replacedAt = new ArrayList<>();
    private final StalledFollowerMonitor monitor =
            new StalledFollowerMonitor(Duration.ofSeconds(1), id -> replacedAt.add(this.second));

    private int second;
    private long term = 1;
    private long lastIndex = 10;
    private long matchIndex = 10;
    private boolean responsive = true;

    StalledFollowerMonitorTest() {
        monitor.check(term, lastIndex, positions());
    }

    @Test
    void aFollowerThatHasEveryEntryIsNotStalled() {
        run(100);

        assertThat(replacedAt).isEmpty();
        assertThat(isStalled()).isFalse();
    }

    @Test
    void aFollowerThatIsFarBehindButAdvancesIsNotStalled() {
        lastIndex = 1_000_000;
        for (int i = 0; i < 100; i++) {
            matchIndex++;
            run(4);
            assertThat(isStalled()).isFalse();
        }
        assertThat(replacedAt).isEmpty();
    }

    @Test
    void replacesTheStreamAtGrowingIntervals() {
        send(100);
        run(4);
        assertThat(isStalled()).isFalse();

        run(320);

        assertThat(isStalled()).isTrue();
        assertThat(replacedAt).containsExactly(5, 15, 35, 75, 155, 235, 315);
        assertThat(monitor.replacements()).isEqualTo(7);
    }

    @Test
    void aFollowerIsLostAfterFourReplacementsUntilItAcknowledgesAnEntry() {
        send(100);
        run(74);
        assertThat(monitor.isLost(N2)).isFalse();
        run(1);
        assertThat(monitor.isLost(N2)).isTrue();

        matchIndex++;

        assertThat(isStalled()).as("before the next check").isFalse();
        run(1);
        assertThat(monitor.isLost(N2)).isFalse();
    }

    @Test
    void aSlowDiskLosesOneStreamAndTheTimeoutRecoversWithTheDisk() {
        send(100);
        run(5);
        for (int fsync = 0; fsync < 50; fsync++) {
            send(100);
            run(8);
            matchIndex++;
        }
        assertThat(replacedAt).containsExactly(5);

        matchIndex = lastIndex;
        run(StalledFollowerMonitor.RECOVERY_CHECKS);
        send(100);
        run(5);
        assertThat(replacedAt).containsExactly(5, second);
    }

    @Test
    void aLargeBatchGetsTheTimeThatTheSlowestLinkNeeds() {
        send(100);
        send(800_000);
        matchIndex++;

        run(110);

        assertThat(replacedAt).containsExactly(106);
    }

    @Test
    void largeBatchesBehindTheAwaitedOneDoNotDelayTheReplacement() {
        send(100);
        send(800_000);

        run(5);

        assertThat(replacedAt).containsExactly(5);
    }

    @Test
    void aRetransmissionSupersedesTheBatchesThatItRepeats() {
        send(100);
        monitor.onSend(term, N2, 5, lastIndex, 80_000);

        run(15);

        assertThat(replacedAt).containsExactly(15);
    }

    @Test
    void aSnapshotTransferIsLeftAloneWhileItAdvances() {
        send(100);
        for (int chunk = 0; chunk < 100; chunk++) {
            run(4);
            monitor.onSnapshotChunk(term, N2);
        }
        assertThat(replacedAt).isEmpty();
        assertThat(isStalled()).isTrue();

        run(5);
        assertThat(replacedAt).hasSize(1);
    }

    @Test
    void aFollowerThatIsDownIsStalledButKeepsItsFullTimeout() {
        send(100);
        responsive = false;
        run(100);
        assertThat(isStalled()).isTrue();

        responsive = true;
        run(5);
        assertThat(replacedAt).containsExactly(105);
    }

    @Test
    void aRestartedAppenderIsNoProgress() {
        send(100);
        run(3);
        matchIndex = -1;
        run(1);
        matchIndex = 10;
        run(1);

        assertThat(isStalled()).isTrue();
    }

    @Test
    void aNewTermStartsAfresh() {
        send(100);
        run(80);

        term++;
        matchIndex = -1;
        run(1);

        assertThat(isStalled()).isFalse();
        assertThat(monitor.isLost(N2)).isFalse();
    }

    private void send(long bytes) {
        lastIndex++;
        monitor.onSend(term, N2, lastIndex, lastIndex, bytes);
    }

    private void run(int seconds) {
        for (int i = 0; i < seconds; i++) {
            second++;
            monitor.check(term, lastIndex, positions());
        }
    }

    private boolean isStalled() {
        return monitor.stalled(positions()).contains(N2);
    }

    private List<FollowerPosition> positions() {
        return List.of(new FollowerPosition(N2, matchIndex, responsive));
    }
}
