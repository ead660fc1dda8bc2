package io.serviceregistry.node.api.incident;

import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Groups the lease expiries that may have one cause.
 *
 * <p>An instance failed at some time in the TTL before its expiry. These intervals overlap for the instances of one outage, however their
 * TTLs differ. A group consists of the intervals that touch a period in which enough of them overlap. Unlike a maximum gap between
 * expiries, this rule does not let occasional unrelated expiries connect two outages.
 */
final class ExpiryGrouper {
    /** Lengthens each interval, because an outage may spread gradually, and an election delays expiries. */
    private static final long MARGIN_MILLIS = 15_000;

    /** The intervals of much longer TTLs would overlap by chance. */
    private static final long MAX_TTL_MILLIS = 300_000;

    private ExpiryGrouper() {}

    /** Returns the groups, newest first. */
    static Collection<List<ChangeHistoryRecord>> group(List<ChangeHistoryRecord> expiries, int minOverlap) {
        NavigableMap<Long, Long> periods = densePeriods(expiries, minOverlap);
        NavigableMap<Long, List<ChangeHistoryRecord>> groups = new TreeMap<>();
        for (ChangeHistoryRecord expiry : expiries) {
            Map.Entry<Long, Long> period = periods.floorEntry(expiry.wallMillis());
            if (period != null && period.getValue() >= startMillis(expiry)) {
                groups.computeIfAbsent(period.getKey(), start -> new ArrayList<>())
                        .add(expiry);
            }
        }
        return groups.descendingMap().values();
    }

    /** Returns the start and the end of each period in which at least {@code minOverlap} intervals overlap. */
    private static NavigableMap<Long, Long> densePeriods(List<ChangeHistoryRecord> expiries, int minOverlap) {
        long[] starts =
                expiries.stream().mapToLong(ExpiryGrouper::startMillis).sorted().toArray();
        long[] ends = expiries.stream()
                .mapToLong(ChangeHistoryRecord::wallMillis)
                .sorted()
                .toArray();
        NavigableMap<Long, Long> periods = new TreeMap<>();
        long periodStart = 0;
        int started = 0;
        for (int ended = 0; ended < ends.length; ended++) {
            for (; started < starts.length && starts[started] <= ends[ended]; started++) {
                if (started + 1 - ended == minOverlap) {
                    periodStart = starts[started];
                }
            }
            if (started - ended == minOverlap) {
                periods.put(periodStart, ends[ended]);
            }
        }
        return periods;
    }

    private static long startMillis(ChangeHistoryRecord expiry) {
        return expiry.wallMillis() - Math.min(expiry.trace().detectionMillis(), MAX_TTL_MILLIS) - MARGIN_MILLIS;
    }
}
