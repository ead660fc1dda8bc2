package io.serviceregistry.node.config;

import java.time.Duration;

/**
 * Cluster-wide settings of request deduplication, which makes retried writes idempotent.
 *
 * @param window the minimum time for which the outcome of a request is retained for retries
 * @param maxRemembered the maximum number of retained clients and outcomes
 */
public record RequestsConfig(Duration window, int maxRemembered) {
    public RequestsConfig {
        // Clients are guaranteed a deduplication window of at least ten minutes.
        Range.check("requests.window", window, "10m", "24h");
        Range.check("requests.max-remembered", maxRemembered, 1_000, 100_000_000);
    }
}
