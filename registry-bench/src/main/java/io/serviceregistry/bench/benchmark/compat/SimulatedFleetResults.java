package io.serviceregistry.bench.benchmark.compat;

import io.serviceregistry.bench.load.LoadResult;
import io.serviceregistry.bench.report.ResultTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The measurements and failures of one system under a simulated Eureka or Consul client fleet. */
final class SimulatedFleetResults {
    private final Map<String, Double> values = new LinkedHashMap<>();
    private final List<String> failures = new ArrayList<>();

    void add(String measure, double value) {
        values.put(measure, value);
    }

    /** Adds the total, highest and lowest CPU usage of the processes, given in percent of one core. */
    void addCpu(List<Double> processes) {
        add("CPU, % of a core", sum(processes));
        add("CPU of the busiest process", Collections.max(processes));
        add("CPU of the idlest process", Collections.min(processes));
    }

    static double sum(List<Double> values) {
        return values.stream().mapToDouble(Double::doubleValue).sum();
    }

    void add(String call, LoadResult result) {
        add(call + ", a second", result.itemsPerSecond());
        add(call + ", p50, ms", result.percentileMillis(50));
        add(call + ", p99, ms", result.percentileMillis(99));
        result.errors().forEach((reason, count) -> addFailure(call + ", " + count + " times: " + reason));
    }

    void addFailure(String message) {
        failures.add(message);
    }

    List<String> failures() {
        return List.copyOf(failures);
    }

    ResultTable table() {
        ResultTable table = new ResultTable("", "registry");
        values.forEach((measure, value) -> table.row(measure, value));
        return table;
    }

    ResultTable comparisonTable(String name, SimulatedFleetResults other) {
        ResultTable table = new ResultTable("", "registry", name, "ratio");
        values.forEach((measure, value) -> {
            double theirs = other.values.getOrDefault(measure, Double.NaN);
            table.row(measure, value, theirs, value / theirs);
        });
        return table;
    }
}
