package io.serviceregistry.node.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.consumer.RequestCounts.Key;
import io.serviceregistry.node.consumer.RequestCounts.Row;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.SeededProperty;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecentRequestsTest {
    private final ManualClock clock = new ManualClock();
    private final ConsumerTracker tracker = new ConsumerTracker(clock);

    @Test
    void ratesCoverTheLastMinuteAndThenForgetACaller() {
        for (int i = 0; i < 100; i++) {
            tracker.requests().count("token:shop", "dns:10.0.0.1", "dns", "A", i < 3 ? "REFUSED" : null);
        }
        IntStream.range(1, RecentRequests.INTERVALS).forEach(interval -> nextInterval());
        assertThat(rows())
                .containsExactly(new Row(new Key("token:shop", "10.0.0.1", "dns", "A"), 100, 2, 0, 3, "REFUSED"));

        nextInterval();
        assertThat(rows()).isEmpty();
    }

    @Test
    void concurrentRequestsOfFewCallersAreCountedExactly() {
        IntStream.range(0, 100_000)
                .parallel()
                .forEach(i -> tracker.requests().count("anonymous", "10.0.0." + i % 200, "grpc", "Discover", null));

        assertThat(rows()).hasSize(200).allMatch(row -> row.requests() == 500 && row.maxUncounted() == 0);
    }

    @Test
    void aFloodOfLightCallersHidesNoHeavyOneAndEveryTrueCountIsWithinItsBounds() {
        SeededProperty.check(RecentRequestsTest.class, 5, seed -> {
            Random random = new Random(seed);
            List<RecentRequests> nodes = List.of(new RecentRequests(clock), new RecentRequests(clock));
            Map<String, Long> truth = new HashMap<>();
            int total = 100_000;
            for (int i = 0; i < total; i++) {
                // The heavy caller starts when the tables are full, and sends less than 1% of the requests.
                boolean heavy = i > total / 2 && random.nextInt(100) == 0;
                String address = heavy ? "heavy" : "10.0." + random.nextInt(random.nextBoolean() ? 1_000 : 1_000_000);
                RecentRequests node = nodes.get(random.nextInt(2));
                node.count("anonymous", address, "dns", "A", null);
                truth.merge(address, 1L, Long::sum);
                if (i % 20_000 == 0) {
                    node.startInterval();
                }
            }

            RequestCounts sum = RequestCounts.sum(
                    nodes.stream().map(node -> node.report("n").requests()).toList(), 500);

            assertThat(sum.totalPerSecond()).isEqualTo(total);
            assertThat(sum.rows()).hasSize(500);
            assertThat(sum.rows().get(0).key().address()).isEqualTo("heavy");
            for (Row row : sum.rows()) {
                assertThat(truth.remove(row.key().address()))
                        .isBetween(row.requests(), row.requests() + row.maxUncounted());
            }
            assertThat(truth.values()).allMatch(unlisted -> unlisted <= sum.maxUnlisted());
        });
    }

    private void nextInterval() {
        clock.advance(Duration.ofSeconds(10));
        tracker.sweep();
    }

    private List<Row> rows() {
        return tracker.report("n1", ConsumerRange.REQUESTS).requests().rows();
    }
}
