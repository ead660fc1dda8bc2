package io.serviceregistry.examples.order;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import org.junit.jupiter.api.Test;

class OrderStatsTest {

    private final OrderStats stats = new OrderStats();

    @Test
    void summarizesTheOrdersSinceTheLastSummary() {
        stats.charged("p2");
        stats.charged("p1");
        stats.charged("p2");
        stats.failed(Status.UNAVAILABLE.withDescription("no instance"));
        assertThat(stats.summarizeAndReset()).isEqualTo("orders 4, failed 1 (UNAVAILABLE: no instance) | p1 1, p2 2");

        stats.charged("p1");
        assertThat(stats.summarizeAndReset()).isEqualTo("orders 1, failed 0 | p1 1");
        assertThat(stats.summarizeAndReset()).isEqualTo("orders 0, failed 0 | none charged");
    }
}
