package io.serviceregistry.bench.benchmark.visibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.serviceregistry.bench.cluster.TemporaryTestCluster;
import io.serviceregistry.node.testkit.LongForm;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/**
 * Checks that {@code registry-bench visible} observes every registration and lease expiry on every node (the guarantees
 * {@code Linearizable} and {@code Reliable}).
 */
@LongForm
class VisibilityCommandClusterTest {
    @AutoClose
    private final TemporaryTestCluster nodes = new TemporaryTestCluster();

    @Test
    void everyRegistrationAndExpiryIsVisibleOnEveryNode() throws IOException {
        StringWriter out = new StringWriter();
        int exitCode = new CommandLine(new VisibilityCommand())
                .setOut(new PrintWriter(out))
                .execute(
                        "--address=" + String.join(",", nodes.addresses()),
                        "--rate=50",
                        "--warm-up=0.5",
                        "--seconds=2",
                        "--lapses=20",
                        "--json");

        assertThat(exitCode).as("%s", out).isZero();
        JsonNode report = new ObjectMapper().readTree(out.toString());
        assertThat(report.get("violations")).isEmpty();
        // On an overloaded machine a call may fail, and its samples are then missing from the counts.
        long failures = 0;
        for (JsonNode count : report.get("failures")) {
            failures += count.asLong();
        }
        List<Long> watchCounts = counts(report.get("registrations"), "told by a watch");
        assertThat(watchCounts).hasSize(3).allSatisfy(bounds(100 - failures, 100));
        assertThat(counts(report.get("registrations"), "shown by a linearizable read"))
                .singleElement()
                .satisfies(bounds(100 - failures, 100));
        assertThat(counts(report.get("registrations"), "shown by local reads"))
                .hasSize(2)
                .allSatisfy(bounds(10 - failures, 10));
        assertThat(counts(report.get("registrations"), "control"))
                .singleElement()
                .satisfies(bounds(100 - failures, 100));
        assertThat(counts(report.get("lapses"), "lapse told by a watch"))
                .hasSize(3)
                .allSatisfy(bounds(20 - failures, 20));
    }

    private static Consumer<Long> bounds(long low, long high) {
        return count -> assertThat(count).isBetween(low, high);
    }

    private static List<Long> counts(JsonNode rows, String name) {
        List<Long> counts = new ArrayList<>();
        for (JsonNode row : rows) {
            if (row.get("name").asText().startsWith(name)) {
                counts.add(row.get("count").asLong());
            }
        }
        return counts;
    }
}
