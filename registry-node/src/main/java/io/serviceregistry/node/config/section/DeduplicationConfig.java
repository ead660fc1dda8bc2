package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.RangeCheck;
import java.time.Duration;

/**
 * Cluster-wide settings of request deduplication, which makes retried writes idempotent.
 *
 * @param window the minimum time for which the outcome of a request is retained for retries
 * @param maxEntries the maximum number of retained clients and outcomes
 */
public record DeduplicationConfig(Duration window, int maxEntries) {
    public DeduplicationConfig {
        // Clients are guaranteed a deduplication window of at least ten minutes.
        RangeCheck.check("requests.window", window, "10m", "24h");
        RangeCheck.check("requests.max-remembered", maxEntries, 1_000, 100_000_000);
    }
}
