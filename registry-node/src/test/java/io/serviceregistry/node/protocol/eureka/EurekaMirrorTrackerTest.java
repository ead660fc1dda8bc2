package io.serviceregistry.node.protocol.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.ManualClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class EurekaMirrorTrackerTest {
    private final ManualClock clock = new ManualClock();
    private final EurekaMirrorTracker tracker = new EurekaMirrorTracker(clock);

    @Test
    void aDeltaReachesBackToTheStartOfAPartitionForThreeMinutesAfterItEnds() {
        assertThat(sinceAfter(0, 1_000)).isZero();
        assertThat(sinceAfter(600, 1_000)).isEqualTo(1_000);

        assertThat(sinceAfter(30, 631_000)).isEqualTo(1_000);
        assertThat(sinceAfter(179, 810_000)).isEqualTo(1_000);
        assertThat(sinceAfter(1, 811_000)).isEqualTo(631_000);
    }

    @Test
    void aResetStartsANewGenerationWhoseDeltaHasAllInstances() {
        long before = tracker.generation();
        sinceAfter(0, 1_000);
        assertThat(sinceAfter(180, 181_000)).isEqualTo(1_000);

        tracker.onReset(new CatalogView(StateImage.empty()));

        assertThat(tracker.generation()).isNotEqualTo(before);
        assertThat(sinceAfter(180, 500)).isZero();
    }

    private long sinceAfter(int seconds, long registryMillis) {
        clock.advance(Duration.ofSeconds(seconds));
        return tracker.sinceMillis(tracker.generation(), registryMillis);
    }
}
