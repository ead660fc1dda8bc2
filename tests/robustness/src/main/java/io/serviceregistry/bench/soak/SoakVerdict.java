package io.serviceregistry.bench.soak;

import io.serviceregistry.bench.report.ResultTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Collects the resource samples and the failures of a soak run, and decides its result. Thread-safe. */
final class SoakVerdict {
    static final int PASSED = 0;
    static final int FAILED = 1;
    /** Not 2, which is the exit code of a usage error. */
    static final int UNDECIDED = 3;

    /** A mass expiry would otherwise print one line for each instance. */
    private static final int MAX_PRINTED_PER_KIND = 20;

    private final Consumer<String> out;
    private final Map<String, Map<NodeResource, ResourceSeries>> nodes = new LinkedHashMap<>();
    private final Map<String, Integer> failuresByKind = new LinkedHashMap<>();
    private long failures;

    SoakVerdict(Consumer<String> out) {
        this.out = out;
    }

    /** Fails the run, and prints the reason immediately. The text before its first colon is the kind of failure. */
    synchronized void fail(String reason) {
        failures++;
        if (failuresByKind.merge(reason.split(":", 2)[0], 1, Integer::sum) <= MAX_PRINTED_PER_KIND) {
            out.accept("FAILURE: " + reason);
        }
    }

    synchronized void add(String node, NodeResource resource, Duration elapsed, double value) {
        nodes.computeIfAbsent(node, unused -> new EnumMap<>(NodeResource.class))
                .computeIfAbsent(resource, unused -> new ResourceSeries())
                .add(elapsed, value);
    }

    /**
     * Fails the run if a node has more connections than the fleet can account for. A client has two to one node while it replaces the first, and
     * one more client is starting. The fleet replaces a client every second, so a leak exceeds the limit within minutes.
     */
    void checkFleetConnections(String node, long connections, int clients) {
        if (connections > 2L * (clients + 1)) {
            fail("leaked connections: " + node + " has " + connections + " from a fleet of " + clients + " clients");
        }
    }

    /** Prints the trends and the verdict, and returns the exit code. */
    synchronized int conclude() {
        ResultTable table = new ResultTable("resource", "start", "end", "window minima", "trend");
        List<ResourceSeries.Trend> trends = new ArrayList<>();
        nodes.forEach((node, resources) -> resources.forEach((resource, series) -> {
            String name = node + ' ' + resource.label();
            String minima = series.windowMinima().stream()
                    .map(ResultTable::formatNumber)
                    .collect(Collectors.joining(" / "));
            String description = "restarted";
            // A restart releases everything except disk space.
            if (SoakFault.neverRestarts(node) || resource == NodeResource.DISK) {
                ResourceSeries.Trend trend = series.trend(resource.significantRise());
                trends.add(trend);
                description = trend.name().toLowerCase(Locale.ROOT).replace('_', ' ');
                if (trend == ResourceSeries.Trend.GROWING) {
                    fail("sustained growth of " + name + ": " + minima);
                }
            }
            table.row(name, series.first(), series.last(), minima, description);
        }));
        out.accept(table.toString());
        if (failures > 0) {
            out.accept("FAILED: see the FAILURE lines above (" + failures + " in total)");
            return FAILED;
        }
        if (trends.isEmpty() || trends.contains(ResourceSeries.Trend.TOO_SHORT)) {
            out.accept("UNDECIDED: no check failed, but the run is too short to judge growth (expected: "
                    + ResourceSeries.MIN_DURATION.toMinutes() + " minutes, with a sample every minute)");
            return UNDECIDED;
        }
        out.accept("PASSED: no sustained growth, stalled workload, lost write or expired live lease");
        return PASSED;
    }
}
