package io.serviceregistry.node.boot.threads;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.api.RecordingWrites;
import io.serviceregistry.node.lease.RenewalBatcher;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualScheduler;
import java.time.Duration;
import java.util.stream.IntStream;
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
        assertThat(first.batches()).isEqualTo(4);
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
