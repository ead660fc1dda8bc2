package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.Shared;
import java.util.List;
import java.util.Locale;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests every pair of writing and reading protocols: once a node has applied a write, all its protocols return the same data. */
class OneStateClusterTest {
    private static List<DoorsOfNode> doors;

    @BeforeAll
    static void connect(@Shared SharedCluster cluster) {
        NodesInOneJvm nodes = cluster.nodes();
        NodesHttp http = new NodesHttp(nodes);
        doors = nodes.ids().stream()
                .map(id -> new DoorsOfNode(nodes, http, id, cluster.dnsPort(id)))
                .toList();
    }

    @ParameterizedTest
    @EnumSource
    void everyReaderFollowsTheLifeOfAnInstanceCommitByCommit(DoorWriter writer) throws Exception {
        String service = "by-" + writer.name().toLowerCase(Locale.ROOT);
        writer.register(doors.get(0), service);
        assertEveryReaderFinds(1, writer, service, "registered");
        writer.setInService(doors.get(1), service, false);
        assertEveryReaderFinds(0, writer, service, "out of service");
        writer.setInService(doors.get(2), service, true);
        assertEveryReaderFinds(1, writer, service, "in service again");
        writer.deregister(doors.get(1), service);
        assertEveryReaderFinds(0, writer, service, "deregistered");
    }

    /** Asserts that every protocol of every node returns the expected instances on the first attempt, without retries. */
    private static void assertEveryReaderFinds(int instances, DoorWriter writer, String service, String when)
            throws Exception {
        SoftAssertions table = new SoftAssertions();
        for (DoorsOfNode at : doors) {
            // Eureka, DNS and Prometheus read the node's local state, so first wait with a linearizable read until it
            // is current.
            at.json(DoorsOfNode.rest(service) + "/instances");
            for (DoorReader reader : DoorReader.values()) {
                table.assertThat(reader.find(at, service))
                        .as("%s by %s, read by %s at %s", when, writer, reader, at.node())
                        .hasSize(instances)
                        .allSatisfy(found -> assertThat(writer.facts()).containsAllEntriesOf(found));
            }
        }
        table.assertAll();
    }
}
