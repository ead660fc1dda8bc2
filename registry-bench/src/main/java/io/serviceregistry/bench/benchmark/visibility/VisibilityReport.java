package io.serviceregistry.bench.benchmark.visibility;

import io.serviceregistry.bench.cluster.GuaranteeViolation;
import io.serviceregistry.bench.report.JsonResults;
import io.serviceregistry.bench.report.LatencyHistogram;
import io.serviceregistry.bench.report.ResultTable;
import io.serviceregistry.bench.report.RunEnvironment;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The result of the visibility benchmark, which can be formatted as text or JSON.
 *
 * @param registrations latencies measured from the {@code Register} call
 * @param expiries latencies measured from the expiry of the lease
 * @param violations the violated consistency guarantees
 * @param failures the number of failed calls by reason
 * @param rolesStayed whether the same node was the leader at the end; if not, the roles in the row names are wrong
 */
record VisibilityReport(
        List<LatencyHistogram.Summary> registrations,
        List<LatencyHistogram.Summary> expiries,
        List<GuaranteeViolation> violations,
        Map<String, Long> failures,
        boolean rolesStayed) {
    VisibilityReport {
        registrations = List.copyOf(registrations);
        expiries = List.copyOf(expiries);
        violations = List.copyOf(violations);
        failures = new TreeMap<>(failures);
    }

    int exitCode() {
        return violations.isEmpty() ? 0 : 1;
    }

    /** Returns a table for each phase, followed by a line for each failure reason and each violation. */
    String text() {
        StringBuilder text = new StringBuilder(table("from the call of Register", registrations));
        if (!expiries.isEmpty()) {
            text.append('\n').append(table("from the end of the lease", expiries));
        }
        text.append(ResultTable.formatFailures(failures));
        if (!rolesStayed) {
            text.append("the leader changed during the run, so the roles shown above are out of date\n");
        }
        violations.forEach(
                violation -> text.append("VIOLATED ").append(violation).append('\n'));
        return text.toString();
    }

    private static String table(String title, List<LatencyHistogram.Summary> rows) {
        ResultTable table = new ResultTable(title, "times", "p50 ms", "p99", "max");
        for (LatencyHistogram.Summary row : rows) {
            if (row.count() == 0) {
                table.row(row.name(), 0, "-", "-", "-");
            } else {
                table.row(row.name(), row.count(), row.p50Millis(), row.p99Millis(), row.maxMillis());
            }
        }
        return table.toString();
    }

    String json(RunEnvironment environment) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("environment", environment);
        fields.put("registrations", registrations);
        fields.put("lapses", expiries);
        fields.put("violations", violations);
        fields.put("failures", failures);
        fields.put("rolesStayed", rolesStayed);
        return JsonResults.text(fields);
    }
}
