package io.serviceregistry.node.protocol.xds;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the push interval and the rate limit in virtual time. */
class XdsPacingTest {
    private static final int BYTES_PER_SECOND = 1_000_000;

    private final ManualClock clock = new ManualClock();
    private final ManualScheduler thread = new ManualScheduler(clock);
    private final FairPushQueue queue = new FairPushQueue(BYTES_PER_SECOND, clock, thread);
    private final List<String> sent = new ArrayList<>();

    @Test
    void aChangeIsReportedAtOnceAndFurtherOnesOncePerInterval() {
        XdsChangeNotifier changes = new XdsChangeNotifier(Duration.ofMillis(100), thread);
        changes.addListener(Fixtures.service("orders"), () -> sent.add("orders"));
        CatalogView view = new CatalogView(StateImage.empty());

        changes.onReset(view);
        long generation = changes.generation(Fixtures.service("orders"));
        changes.onReset(view);
        changes.onReset(view);
        clock.advance(Duration.ofMillis(99));
        assertThat(sent).hasSize(1);
        assertThat(changes.generation(Fixtures.service("orders"))).isEqualTo(generation);

        clock.advance(Duration.ofSeconds(1));
        assertThat(sent).hasSize(2);
        assertThat(changes.generation(Fixtures.service("orders"))).isNotEqualTo(generation);
    }

    @Test
    void aBurstIsSentAtOnceAndTheRestAtTheRateLimit() {
        clock.advance(Duration.ofMinutes(1));
        add("orders", 1_000, 10_000);

        clock.runReady();
        assertThat(sent).hasSize(26);
        clock.advance(Duration.ofSeconds(1));
        assertThat(sent).hasSize(126);
        assertThat(queue.size()).isEqualTo(874);
    }

    @Test
    void aLargeServiceHardlyDelaysASmallOne() {
        add("large", 1_000, 100_000);
        clock.advance(Duration.ofSeconds(1));

        add("small", 1_000, 100);
        clock.advance(Duration.ofMillis(400));

        assertThat(sent).filteredOn("small"::equals).hasSize(1_000);
    }

    @Test
    void aSingleLargePushThatKeepsReturningGetsOnlyItsShare() {
        add("small", 1_000, 1_000);
        FairPushQueue.Push large = () -> queue.charge(500_000);

        for (int i = 0; i < 25; i++) {
            queue.add("large", large);
            clock.advance(Duration.ofMillis(100));
        }

        assertThat(sent).hasSize(1_000);
    }

    @Test
    void aPushRunsOnceHoweverOftenItIsQueuedAndNotAfterItsRemoval() {
        FairPushQueue.Push twice = () -> sent.add("twice");
        FairPushQueue.Push removed = () -> sent.add("removed");
        queue.add("a", twice);
        queue.add("b", twice);
        queue.add("a", removed);
        queue.remove(removed);

        clock.advance(Duration.ofSeconds(1));

        assertThat(sent).containsExactly("twice");
        assertThat(queue.size()).isZero();
    }

    private void add(String flow, int pushes, int bytes) {
        for (int i = 0; i < pushes; i++) {
            queue.add(flow, new FairPushQueue.Push() {
                @Override
                public void run() {
                    sent.add(flow);
                    queue.charge(bytes);
                }
            });
        }
    }
}
