package io.serviceregistry.client.metrics;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.search.RequiredSearch;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.testkit.GeneratedFile;
import io.serviceregistry.testkit.ReferenceTable;
import io.serviceregistry.testkit.SourceComments;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class GeneratedClientMetricsTest {
    /** The tags whose values the reference does not list. */
    private static final Set<String> OPEN_TAGS = Set.of("method", "namespace", "service");

    @Test
    void theReferenceListsTheRegisteredMeters() throws IOException {
        var meters = new SimpleMeterRegistry();
        var table = new ReferenceTable("Metric", "Type", "Tags", "Description");
        try (var node = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var client = RegistryClient.builder()
                        .addresses("127.0.0.1:" + node.getLocalPort())
                        .callDeadline(Duration.ofMillis(100))
                        .build()) {
            new RegistryClientMetrics(client).bindTo(meters);
            assertThatThrownBy(() -> client.discover(ServiceQuery.of("payments")))
                    .isInstanceOf(RegistryException.class);
            new ServiceViewMetrics(client, client.view(ViewQuery.of("payments"))).bindTo(meters);
            for (ClientMetric metric : ClientMetric.values()) {
                RequiredSearch series = meters.get(metric.meter());
                String type = series.meter().getId().getType().name().toLowerCase(Locale.ROOT);
                String comment = SourceComments.of(ClientMetric.class, metric.name());
                table.row("`" + metric.meter() + "`", type, tags(series), metric.description() + ". " + comment);
            }
        }
        GeneratedFile.checkSection("docs/reference/metrics.md", "client", table.toString());
    }

    private static String tags(RequiredSearch series) {
        return series.meter().getId().getTags().stream()
                .map(tag -> tag.getKey())
                .filter(tag -> !tag.equals("client"))
                .map(tag -> "`" + tag + "`" + (OPEN_TAGS.contains(tag) ? "" : values(series, tag)))
                .collect(Collectors.joining(", "));
    }

    private static String values(RequiredSearch series, String tag) {
        var values = series.meters().stream().map(meter -> meter.getId().getTag(tag));
        return values.distinct().sorted().collect(Collectors.joining(", ", " (", ")"));
    }
}
