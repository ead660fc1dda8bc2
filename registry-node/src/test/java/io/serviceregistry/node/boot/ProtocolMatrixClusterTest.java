package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.Shared;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests every pair of writing and reading protocols: once a node has applied a write, all its protocols return the same data. */
class ProtocolMatrixClusterTest {
    private static List<NodeEndpoints> endpoints;

    @BeforeAll
    static void connect(@Shared SharedCluster cluster) {
        InProcessCluster nodes = cluster.nodes();
        ClusterHttpClient http = new ClusterHttpClient(nodes);
        endpoints = cluster.allIds().stream()
                .map(id -> new NodeEndpoints(nodes, http, id, cluster.dnsPort(id)))
                .toList();
    }

    @ParameterizedTest
    @EnumSource
    void everyProtocolReflectsEachChangeOfAnInstance(ProtocolWriter writer) throws Exception {
        String service = "by-" + writer.name().toLowerCase(Locale.ROOT);
        writer.register(endpoints.get(0), service);
        assertEveryReaderFinds(1, writer, service, "registered");
        writer.setInService(endpoints.get(1), service, false);
        assertEveryReaderFinds(0, writer, service, "out of service");
        writer.setInService(endpoints.get(0), service, true);
        assertEveryReaderFinds(1, writer, service, "in service again");
        writer.deregister(endpoints.get(2), service);
        assertEveryReaderFinds(0, writer, service, "deregistered");
    }

    @ParameterizedTest
    @EnumSource
    void everyProtocolWithWeightsShowsAnOverride(ProtocolWriter writer) throws Exception {
        String service = "weighted-" + writer.name().toLowerCase(Locale.ROOT);
        String path = NodeEndpoints.rest(service) + "/weight-override";
        NodeEndpoints target = endpoints.get(0);
        writer.register(target, service);
        assertEveryReaderFinds(1, writer, service, "registered");

        target.http().send("PUT", target.node(), path, "{\"selector\": \"!old\", \"weight\": 900}");
        writer.register(target, service);
        target.json(NodeEndpoints.rest(service) + "/instances"); // waits until the node is current
        for (ProtocolReader reader : EnumSet.complementOf(EnumSet.of(ProtocolReader.PROMETHEUS))) {
            assertThat(read(reader, writer, target, service).get(0))
                    .as("%s", reader)
                    .containsEntry("weight", "900");
        }

        target.http().send("DELETE", target.node(), path + "?selector=!old", "");
        assertEveryReaderFinds(1, writer, service, "override cleared");
        writer.deregister(target, service);
    }

    /** Asserts that every protocol of every node returns the expected instances on the first attempt, without retries. */
    private static void assertEveryReaderFinds(int instances, ProtocolWriter writer, String service, String when)
            throws Exception {
        SoftAssertions table = new SoftAssertions();
        for (NodeEndpoints target : endpoints) {
            // Eureka, DNS and Prometheus read the node's local state, so first wait with a linearizable read until it
            // is current.
            target.json(NodeEndpoints.rest(service) + "/instances");
            for (ProtocolReader reader : ProtocolReader.values()) {
                table.assertThat(read(reader, writer, target, service))
                        .as("%s by %s, read by %s at %s", when, writer, reader, target.node())
                        .hasSize(instances)
                        .allSatisfy(found -> assertThat(writer.attributes()).containsAllEntriesOf(found));
            }
        }
        table.assertAll();
    }

    /** Reads with the registry's weights. The SRV records of a Consul service have Consul's, whose default is 1 instead of 100. */
    private static List<Map<String, String>> read(
            ProtocolReader reader, ProtocolWriter writer, NodeEndpoints target, String service) throws Exception {
        List<Map<String, String>> found = reader.find(target, service).stream()
                .<Map<String, String>>map(HashMap::new)
                .toList();
        if (reader == ProtocolReader.DNS && writer == ProtocolWriter.CONSUL) {
            found.forEach(instance -> instance.merge("weight", "00", String::concat));
        }
        return found;
    }
}
