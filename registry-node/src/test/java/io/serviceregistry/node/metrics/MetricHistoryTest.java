package io.serviceregistry.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.serviceregistry.node.metrics.MetricHistory.Point;
import io.serviceregistry.node.testkit.ManualClock;
import java.time.Duration;
import java.util.List;
import java.util.OptionalDouble;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MetricHistoryTest {
    private final ManualClock clock = new ManualClock();
    private final NodeMetrics metrics = new NodeMetrics();
    private boolean ready = true;
    private long registered;
    private final MetricHistory history = new MetricHistory(metrics, () -> ready, () -> registered, clock);

    @BeforeEach
    void bind() {
        metrics.counter(MetricDefinition.CHANGES, () -> registered, "reason", "registered");
    }

    @AfterEach
    void close() {
        metrics.close();
    }

    @Test
    void doesNotCountTheReplayOfTheLog() {
        ready = false;
        run(MetricHistory.INTERVAL);
        registered = 500;
        assertThat(history.points()).isEmpty();

        ready = true;
        history.tick();
        registered += 3;
        run(MetricHistory.INTERVAL);
        registered += 2;
        run(Duration.ofSeconds(10));

        assertThat(history.points())
                .extracting(Point::ageMillis, Point::durationMillis, Point::instances, Point::registrations)
                .containsExactly(
                        tuple(70_000L, 0L, 500L, 0L), tuple(10_000L, 60_000L, 503L, 3L), tuple(0L, 10_000L, 505L, 2L));
    }

    @Test
    void keepsOneHour() {
        history.tick();
        run(Duration.ofHours(3));

        List<Point> points = history.points();
        assertThat(points).hasSize(62);
        assertThat(points.get(0).ageMillis()).isEqualTo(Duration.ofHours(1).toMillis());
    }

    @Test
    void estimatesTheLatencyOfEachIntervalOverAllOperations() {
        history.tick();
        record("lookup", 98, Duration.ofMillis(4));
        record("register", 2, Duration.ofMillis(150));
        run(MetricHistory.INTERVAL.multipliedBy(2));
        record("lookup", 1, Duration.ofMinutes(1));

        List<Point> points = history.points();
        assertThat(points.get(1).p50Millis().orElseThrow()).isBetween(2.0, 5.0);
        assertThat(points)
                .extracting(Point::p99Millis)
                .containsExactly(
                        OptionalDouble.empty(),
                        OptionalDouble.of(150),
                        OptionalDouble.empty(),
                        OptionalDouble.of(10_000));
    }

    private void record(String operation, int count, Duration latency) {
        for (int i = 0; i < count; i++) {
            metrics.timer(MetricDefinition.REQUEST_TIME, "operation", operation).record(latency);
        }
    }

    private void run(Duration duration) {
        for (long i = 0; i < duration.toSeconds(); i++) {
            clock.advance(Duration.ofSeconds(1));
            history.tick();
        }
    }
}
