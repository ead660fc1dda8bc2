package io.serviceregistry.node.consumer;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The requests of some period by caller and operation, on one node or several. No count is too high.
 *
 * @param maxUnlisted the most requests that a caller without a row can have made for one operation
 * @param totalPerSecond the rate of all requests, including those without a row
 */
public record RequestCounts(List<Row> rows, long maxUnlisted, double totalPerSecond) {
    /** Maximum number of rows that a node reports, which keeps a report near 100 KiB. */
    public static final int MAX_ROWS = 1_000;

    private static final Comparator<Row> BUSIEST_FIRST = Comparator.comparingDouble(Row::perSecond)
            .reversed()
            .thenComparing(row -> row.key().caller())
            .thenComparing(row -> row.key().address())
            .thenComparing(row -> row.key().operation());

    /** A caller at one address, and the operation that it calls. */
    public record Key(String caller, String address, String protocol, String operation) {}

    /**
     * The requests with one key.
     *
     * @param maxUncounted the most requests that can be missing from {@code requests}; 0 if the row is exact
     * @param error the outcome of one of the latest errors, or empty
     */
    public record Row(Key key, long requests, double perSecond, long maxUncounted, long errors, String error) {
        private Row plus(Row other) {
            return new Row(
                    key,
                    requests + other.requests,
                    perSecond + other.perSecond,
                    maxUncounted + other.maxUncounted,
                    errors + other.errors,
                    other.errors > errors ? other.error : error);
        }

        private Row plusUncounted(long more) {
            return new Row(key, requests, perSecond, maxUncounted + more, errors, error);
        }
    }

    /** Adds up the counts of different periods or nodes, and keeps the {@code maxRows} highest rates, in descending order. */
    public static RequestCounts sum(List<RequestCounts> parts, int maxRows) {
        // A row may lack maxUnlisted requests of each part that does not list it.
        long unlisted = parts.stream().mapToLong(RequestCounts::maxUnlisted).sum();
        Map<Key, Row> merged = new HashMap<>();
        for (RequestCounts part : parts) {
            part.rows.forEach(row -> merged.merge(row.key, row.plusUncounted(-part.maxUnlisted), Row::plus));
        }
        List<Row> rows = merged.values().stream()
                .map(row -> row.plusUncounted(Math.max(unlisted, -row.maxUncounted))) // a race can list a key twice
                .sorted(BUSIEST_FIRST)
                .toList();
        return new RequestCounts(
                rows.stream().limit(maxRows).toList(),
                rows.stream()
                        .skip(maxRows)
                        .mapToLong(row -> row.requests + row.maxUncounted)
                        .reduce(unlisted, Math::max),
                parts.stream().mapToDouble(RequestCounts::totalPerSecond).sum());
    }
}
