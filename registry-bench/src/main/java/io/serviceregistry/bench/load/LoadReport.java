package io.serviceregistry.bench.load;

import io.serviceregistry.bench.report.JsonResults;
import io.serviceregistry.bench.report.ResultTable;
import java.util.LinkedHashMap;
import java.util.Map;

/** Formats the result of a load run as a text table or as JSON. */
final class LoadReport {
    private final String name;
    private final LoadResult result;

    LoadReport(String name, LoadResult result) {
        this.name = name;
        this.result = result;
    }

    /** Returns a one-row table, followed by a line for each error reason. */
    String text() {
        ResultTable table =
                new ResultTable("workload", "items/s", "calls/s", "p50 ms", "p90", "p99", "p99.9", "max", "errors");
        table.row(
                name,
                ResultTable.formatNumber(result.itemsPerSecond()),
                ResultTable.formatNumber(result.calls() / result.seconds()),
                ResultTable.formatNumber(result.percentileMillis(50)),
                ResultTable.formatNumber(result.percentileMillis(90)),
                ResultTable.formatNumber(result.percentileMillis(99)),
                ResultTable.formatNumber(result.percentileMillis(99.9)),
                ResultTable.formatNumber(result.maxMillis()),
                Long.toString(result.failures()));
        StringBuilder text = new StringBuilder(table.toString());
        result.errors()
                .forEach((reason, count) -> text.append("  ")
                        .append(count)
                        .append(" x ")
                        .append(reason)
                        .append('\n'));
        return text.toString();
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
