package io.serviceregistry.cli.copies;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.federation.RemoteLink;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.boot.EmbeddedRegistry;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.NodeProcesses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks failover on the last node of a cluster. n1 has the default federation settings, and n2 prefers stale local instances. */
@LongForm
class QuorumLossFailoverClusterTest {
    private static final String SERVICE = "pay";
    private static final int LOCAL = 1;
    private static final int REMOTE = 2;
    private static final ClusterChoice FAILOVER = ClusterChoice.failover(1);

    @Test
    void readersMoveToAFreshMirrorAndBackUnlessTheNodePrefersLocalInstances(@TempDir Path directory) throws Exception {
        int dnsPort = FreePorts.find(1).get(0);
        try (EmbeddedRegistry west = EmbeddedRegistry.start();
                RegistryClient remote =
                        RegistryClient.builder().addresses(west.address()).build();
                NodeProcesses nodes = NodeProcesses.planned(3, directory, NodeEnvironment.LOOPBACK)
                        .withHttp(3)
                        .withSettings(id -> id.equals("n1")
                                ? "consul: {enabled: true}\nxds: {enabled: true, max-staleness: 0s}\ndns: {enabled: true, port: %d}"
                                        .formatted(dnsPort)
                                : "federation: {prefer-stale-local: true, stale-after: 5s}")
                        .startAndAwait();
                ServiceCopies copies = new ServiceCopies(directory, nodes.addresses(), null)) {
            RegistryClient client = copies.client();
            remote.register(TrafficReader.instance(SERVICE, REMOTE));
            eventually()
                    .ignoreExceptions()
                    .untilAsserted(() -> client.setRemote(
                            RemoteLink.of("west", List.of(west.address()))
                                    .withTls(false)
                                    .withNamespaces(List.of("default")),
                            true));
            client.register(TrafficReader.instance(SERVICE, LOCAL));
            ServiceLookups lookups =
                    new ServiceLookups(client, "http://" + nodes.member("n1").http(), dnsPort);
            Map<String, TrafficReader> readers = copies.follow(FAILOVER, List.of(SERVICE));
            readers.putAll(lookups.of(FAILOVER));
            awaitInstance(readers, LOCAL);

            nodes.kill("n2");
            nodes.kill("n3");
            awaitInstance(readers, REMOTE);
            assertThat(lookups.of(ClusterChoice.DEFAULT).get("DNS").numbers(SERVICE))
                    .containsExactly(LOCAL);

            nodes.start("n2");
            awaitInstance(readers, LOCAL);

            ServiceLookups second =
                    new ServiceLookups(client, "http://" + nodes.member("n2").http(), 0);
            String instances = "/namespaces/default/services/pay/instances";
            eventually().ignoreExceptions().untilAsserted(() -> second.get("/v1" + instances));
            nodes.kill("n1");
            eventually().untilAsserted(() -> {
                assertThat(second.get("/v1/clusters/west" + instances)
                                .at("/header/stale")
                                .asBoolean())
                        .isFalse();
                JsonNode response = second.get("/v1/failover" + instances);
                assertThat(response.at("/header/age_millis").asLong()).isGreaterThan(6_000);
                assertThat(response.findValuesAsText("instance_id")).containsExactly("i" + LOCAL);
            });
        }
    }

    private static void awaitInstance(Map<String, TrafficReader> readers, int number) {
        eventually()
                .untilAsserted(() -> assertThat(TrafficReader.differences(readers, SERVICE, reader -> Set.of(number)))
                        .isEmpty());
    }

    private static ConditionFactory eventually() {
        return await().pollInSameThread().pollInterval(Duration.ofMillis(500)).atMost(Duration.ofSeconds(90));
    }
}
