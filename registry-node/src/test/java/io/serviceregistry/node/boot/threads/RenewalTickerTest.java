package io.serviceregistry.node.boot.threads;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.api.RecordingWrites;
import io.serviceregistry.node.lease.RenewalBatcher;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualScheduler;
import java.time.Duration;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RenewalTickerTest {
    private final ManualClock clock = new ManualClock();
    private final RecordingWrites writes = new RecordingWrites();
    private boolean behind;

    @Test
    void nodesThatStartedAtDifferentTimesSubmitTheirBatchesTogether() {
        RenewalBatcher first = start();
        clock.advance(Duration.ofMillis(17));
        RenewalBatcher second = start();
        for (int millis = 0; millis < 200; millis++) {
            renewAndWait(first, second);
            assertThat(first.batches()).isEqualTo(second.batches());
        }
        assertThat(first.batches()).as("the first renewal, and four ticks").isEqualTo(5);
    }

    @Test
    void anIdleNodeSubmitsEachRenewalImmediately() {
        RenewalBatcher batcher = start();
        for (int renewals = 1; renewals <= 100; renewals++) {
            renewAndWait(batcher);
            assertThat(batcher.batches()).isEqualTo(renewals);
            clock.advance(Duration.ofMillis(50 + renewals % 7));
        }
    }

    @Test
    void burstsAtTheDefaultRenewalIntervalShareOneBatchEachUntilTheNodeIsIdleAgain() {
        RenewalBatcher batcher = start();
        for (int burst = 1; burst <= 10; burst++) {
            for (int request = 0; request < 10; request++) {
                var unused = batcher.renew(LongStream.range(0, 100).toArray());
                clock.advance(Duration.ofMillis(1));
            }
            clock.advance(Duration.ofMillis(4_990));
            assertThat(batcher.batches()).as("only the first burst is split").isEqualTo(burst + 1);
        }

        clock.advance(Duration.ofMillis(1_110));
        renewAndWait(batcher);

        assertThat(batcher.batches()).isEqualTo(12);
    }

    @Test
    void submitsFewerBatchesOnlyWhileTheNodeIsBehind() {
        RenewalBatcher batcher = start();
        behind = true;
        IntStream.range(0, 1_000).forEach(millis -> renewAndWait(batcher));
        assertThat(batcher.batches()).isEqualTo(10);
        behind = false;
        IntStream.range(0, 1_000).forEach(millis -> renewAndWait(batcher));
        assertThat(batcher.batches()).isGreaterThanOrEqualTo(29);
    }

    private RenewalBatcher start() {
        RenewalBatcher batcher = new RenewalBatcher(writes);
        RenewalTicker.start(batcher, Duration.ofMillis(50), () -> behind, clock, new ManualScheduler(clock));
        return batcher;
    }

    private void renewAndWait(RenewalBatcher... batchers) {
        for (RenewalBatcher batcher : batchers) {
            var unused = batcher.renew(new long[] {1});
        }
        clock.advance(Duration.ofMillis(1));
    }
}
