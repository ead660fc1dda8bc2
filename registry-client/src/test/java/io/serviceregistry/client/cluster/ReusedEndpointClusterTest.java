package io.serviceregistry.client.cluster;

import static io.serviceregistry.client.cluster.ClusterObserver.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.WatchListener;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.testkit.NodeProcesses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what each protocol of a node process offers if another service takes the address of an instance in self-preservation. */
@LongForm
class ReusedEndpointClusterTest {
    private static final Pattern ADDRESS = Pattern.compile("10\\.0\\.0\\.[0-9]");
    private static final String PROTOCOLS =
            "consul: {enabled: true}\neureka: {enabled: true}\ndns: {enabled: true, port: %d}\n";

    @Test
    void noProtocolOffersAHeldInstanceWhoseEndpointWasReused(@TempDir Path directory) {
        int dnsPort = FreePorts.find(1).get(0);
        try (NodeProcesses nodes =
                NodeProcesses.plannedWithoutClassArchive(1, directory).withHttp(1)) {
            nodes.withSettings(id -> PROTOCOLS.formatted(dnsPort));
            nodes.startAndAwait();
            ProtocolClient node = new ProtocolClient(nodes.member("n1").http(), dnsPort);
            try (ClusterObserver observer = new ClusterObserver(nodes);
                    RegistryClient client = RegistryClient.builder()
                            .addresses(nodes.addresses())
                            .build();
                    InstanceWatch watch = client.watch(WatchQuery.of("pay"), new WatchListener() {})) {
                observer.awaitReady();
                List<Long> leases = new ArrayList<>();
                for (int i = 1; i <= 5; i++) {
                    leases.add(client.register(instance("pay", i, 2)).leaseId());
                }
                await().atMost(WAIT_TIMEOUT)
                        .untilAsserted(() ->
                                assertThat(watch.current().all()).hasSize(5).allMatch(each -> each.held()));
                awaitOffered(node, watch, 1, 2, 3, 4, 5);

                client.register(instance("orders", 1, 600));
                node.send("PUT", "/v1/agent/service/register", """
                        {"Name": "mail", "Address": "10.0.0.2", "Port": 8080}""", 200);
                awaitOffered(node, watch, 3, 4, 5);

                client.renew(leases);
                awaitOffered(node, watch, 1, 2, 3, 4, 5);
            }
        }
    }

    private static InstanceSpec instance(String service, int host, int ttlSeconds) {
        return InstanceSpec.of(service, "i" + host, "http://10.0.0." + host + ":8080")
                .withZone(service)
                .withLease(LeasePolicy.ofTtl(Duration.ofSeconds(ttlSeconds)));
    }

    private static void awaitOffered(ProtocolClient node, InstanceWatch watch, Integer... hosts) {
        List<String> expected =
                List.of(hosts).stream().map(host -> "10.0.0." + host).toList();
        await().atMost(WAIT_TIMEOUT).untilAsserted(() -> {
            Map<String, Object> responses = new TreeMap<>(Map.of(
                    "gRPC watch", watch.current().all(),
                    "REST", node.getText("/v1/namespaces/default/services/pay/instances"),
                    "simple HTTP", node.getText("/discover/pay"),
                    "Prometheus", node.getText("/prometheus/sd?service=pay"),
                    "Consul", node.getText("/v1/health/service/pay?passing"),
                    "DNS", node.resolve("pay.service.consul", "A")));
            responses.put(
                    "Eureka",
                    StreamSupport.stream(
                                    node.getJson("/eureka/apps/PAY")
                                            .at("/application/instance")
                                            .spliterator(),
                                    false)
                            .filter(each -> each.path("status").asText().equals("UP"))
                            .toList());
            responses.forEach((protocol, response) -> assertThat(
                            ADDRESS.matcher(response.toString()).results().map(MatchResult::group))
                    .as(protocol)
                    .hasSameElementsAs(expected));
        });
    }
}
