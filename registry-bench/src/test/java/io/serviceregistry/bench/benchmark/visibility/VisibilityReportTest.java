package io.serviceregistry.bench.benchmark.visibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.bench.cluster.GuaranteeViolation;
import io.serviceregistry.bench.cluster.RaftRoleSnapshot.Node;
import io.serviceregistry.bench.report.LatencyHistogram;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class VisibilityReportTest {
    private static final LatencyHistogram.Summary ACKNOWLEDGED =
            new LatencyHistogram.Summary("acknowledged", 100, 1.5, 7.25, 12);
    private static final LatencyHistogram.Summary NONE = new LatencyHistogram.Summary("told", 0, 0, 0, 0);

    private final VisibilityErrorCollector errors = new VisibilityErrorCollector();

    @Test
    void printsATableForEachPhase() {
        assertThat(report(List.of(NONE)).text()).isEqualTo("""
                from the call of Register  times  p50 ms   p99   max
                acknowledged                 100    1.50  7.25  12.0

                from the end of the lease  times  p50 ms  p99  max
                told                           0       -    -    -
                """);
    }

    @Test
    void omitsTheTableOfASkippedPhase() {
        assertThat(report(List.of()).text()).doesNotContain("lease");
    }

    @Test
    void violationIsReportedAndFailsTheRun() {
        assertThat(report(List.of()).exitCode()).isZero();

        errors.addViolation("Linearizable", "a read did not show i-7");

        assertThat(report(List.of()).exitCode()).isEqualTo(1);
        assertThat(report(List.of()).text()).endsWith("VIOLATED Linearizable: a read did not show i-7\n");
    }

    @Test
    void failedCallIsCountedButIsNotAViolation() {
        errors.addFailure("OVERLOADED");
        errors.addFailure("OVERLOADED");

        assertThat(report(List.of()).exitCode()).isZero();
        assertThat(report(List.of()).text()).endsWith("  2 x OVERLOADED\n");
    }

    @Test
    void missingEventViolatesReliableUnlessTheWatchWasClosed() {
        List<Node> nodes = List.of(new Node("n1", "host:1", true), new Node("n2", "host:2", false));
        WatchEventTracker joined = new WatchEventTracker(
                "joined", List.of(new LatencyHistogram("n1"), new LatencyHistogram("n2")), errors);
        joined.expect("i-1", 0, true);

        VisibilityBenchmark.reportMissingEvents(nodes, joined, Map.of(1, "UNAVAILABLE"), errors);

        assertThat(errors.violations())
                .containsExactly(new GuaranteeViolation("Reliable", "the watch on n1 did not tell of i-1"));
        assertThat(errors.failures()).containsExactly(Map.entry("WATCH_ENDED_UNAVAILABLE", 1L));
    }

    private VisibilityReport report(List<LatencyHistogram.Summary> expiries) {
        return new VisibilityReport(List.of(ACKNOWLEDGED), expiries, errors.violations(), errors.failures(), true);
    }
}
