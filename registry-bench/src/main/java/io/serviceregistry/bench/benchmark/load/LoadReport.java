package io.serviceregistry.bench.benchmark.load;

import io.serviceregistry.bench.load.LoadResult;
import io.serviceregistry.bench.report.JsonResults;
import io.serviceregistry.bench.report.ResultTable;
import java.util.LinkedHashMap;
import java.util.Map;

/** Formats the result of a load run as a text table or as JSON. */
record LoadReport(String name, LoadResult result) {
    /** Returns a one-row table, followed by a line for each error reason. */
    String text() {
        var table = new ResultTable("workload", "items/s", "calls/s", "p50 ms", "p90", "p99", "p99.9", "max", "errors");
        table.row(
                name,
                result.itemsPerSecond(),
                result.calls() / result.seconds(),
                result.percentileMillis(50),
                result.percentileMillis(90),
                result.percentileMillis(99),
                result.percentileMillis(99.9),
                result.maxMillis(),
                result.failures());
        return table + ResultTable.formatFailures(result.errors());
    }

    String json() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("workload", name);
        fields.put("seconds", result.seconds());
        fields.put("calls", result.calls());
        fields.put("items", result.items());
        fields.put("itemsPerSecond", result.itemsPerSecond());
        fields.put("acknowledgedItems", result.acknowledged());
        fields.put(
                "latencyMillis",
                Map.of(
                        "p50", result.percentileMillis(50),
                        "p90", result.percentileMillis(90),
                        "p99", result.percentileMillis(99),
                        "p99.9", result.percentileMillis(99.9),
                        "max", result.maxMillis()));
        fields.put("errors", result.errors());
        return JsonResults.text(fields);
    }
}
