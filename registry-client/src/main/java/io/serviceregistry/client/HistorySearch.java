package io.serviceregistry.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A search in the change history.
 *
 * @param query the names and the page. An empty service means all services; the namespace may then be empty too, for all namespaces
 * @param zone the zone of the instances, or empty for all zones
 * @param since the earliest time of a change, inclusive, or null for no limit
 * @param until the latest time of a change, inclusive, or null for no limit
 */
public record HistorySearch(
        HistoryQuery query,
        String zone,
        @Nullable Instant since,
        @Nullable Instant until) {}
