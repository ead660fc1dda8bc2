package io.serviceregistry.node.metrics;

import io.serviceregistry.testkit.GeneratedFile;
import io.serviceregistry.testkit.ReferenceTable;
import io.serviceregistry.testkit.SourceComments;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class GeneratedNodeMetricsTest {
    @Test
    void theReferenceListsTheDeclaredMetrics() throws IOException {
        var table = new ReferenceTable("Metric", "Labels", "Description");
        for (MetricDefinition metric : MetricDefinition.values()) {
            String comment = SourceComments.of(MetricDefinition.class, metric.name());
            String[] parts = comment.split("Labels: ", 2);
            String labels = parts.length == 1 ? "" : parts[1].replaceFirst("\\.$", "");
            table.row("`" + metric.exposedName() + "`", labels, metric.description() + ". " + parts[0]);
        }
        GeneratedFile.checkSection("docs/reference/metrics.md", "node", table.toString());
    }
}
