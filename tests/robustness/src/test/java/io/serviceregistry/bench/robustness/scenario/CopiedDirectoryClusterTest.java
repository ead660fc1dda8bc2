package io.serviceregistry.bench.robustness.scenario;

import static io.serviceregistry.node.testkit.NodeProcessSteps.TIMEOUT;
import static io.serviceregistry.node.testkit.NodeProcessSteps.awaitKnownVersions;
import static io.serviceregistry.node.testkit.NodeProcessSteps.awaitRefusal;
import static io.serviceregistry.node.testkit.NodeProcessSteps.call;
import static io.serviceregistry.node.testkit.NodeProcessSteps.copy;
import static io.serviceregistry.node.testkit.NodeProcessSteps.discover;
import static io.serviceregistry.node.testkit.NodeProcessSteps.generation;
import static io.serviceregistry.node.testkit.NodeProcessSteps.register;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.bench.cluster.NetworkNamespaces;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.ListServicesRequest;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.TransferLeadershipRequest;
import io.serviceregistry.testkit.MemberAddresses;
import io.serviceregistry.testkit.NodeProcesses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests copies of a data directory that have run: in place of a frozen machine, and in a recovery drill. */
@LongForm
class CopiedDirectoryClusterTest {
    @TempDir
    private Path directory;

    @BeforeAll
    static void requireNamespaces() {
        assumeThat(NetworkNamespaces.unavailableReason())
                .as("SKIPPED: partitions need network namespaces")
                .isEmpty();
    }

    @Test
    void aResumedProcessConfirmsNoStaleReadAfterItsCopyHasTakenOver() throws Exception {

        // With the long timeouts, n2 and n3 keep their roles after the others have elected a new leader.
        try (NetworkNamespaces network = NetworkNamespaces.create(4);
                NodeProcesses nodes = NodeProcesses.planned(3, directory, network)
                        .withHttp(3)
                        .withSettings(id -> List.of("n2", "n3").contains(id)
                                ? "raft: {election-timeout-min: 60s, election-timeout-max: 90s}"
                                : "")
                        .startAndAwait()) {
            awaitKnownVersions(nodes);
            makeLeader(nodes, "n3");
            discover(nodes, "n2");
            nodes.process("n2").pause();
            String spare = nodes.addMember();
            for (String other : List.of("n1", spare)) {
                network.block("n3", other);
                network.block(other, "n3");
                network.block(other, "n2");
            }
            copy(nodes.dataDirectory("n2"), nodes.dataDirectory(spare));
            nodes.withMemberList(
                    id -> List.of(nodes.member("n1"), nodes.member(spare).withId("n2"), nodes.member("n3")));
            nodes.start(spare);
            register(nodes.address("n1"));
            await().atMost(TIMEOUT)
                    .until(() ->
                            generation(nodes.dataDirectory("n1"), "n2") > generation(nodes.dataDirectory("n2"), "n2"));

            nodes.process("n2").resume();

            // The deadline must end while n2 waits for n1. A longer partition is an accepted risk.
            assertThatThrownBy(() -> call(
                            nodes.address("n2"),
                            channel -> DiscoveryServiceGrpc.newBlockingStub(channel)
                                    .withDeadlineAfter(3, TimeUnit.SECONDS)
                                    .listServices(ListServicesRequest.getDefaultInstance())))
                    .hasMessageFindingMatch("UNAVAILABLE|DEADLINE_EXCEEDED");
            nodes.process("n2").pause();
            nodes.ids().forEach(network::heal);
            assertThat(discover(nodes, "n3")).contains("10.0.0.1");
            nodes.process("n2").resume();
            awaitRefusal(nodes, "n2", "is an outdated copy");
        }
    }

    @Test
    void aDirectoryFromADrillRefusesAndTheRealOneRejoins() throws Exception {
        List<String> copied = List.of("n2", "n3");
        try (NetworkNamespaces network = NetworkNamespaces.create(5);
                NodeProcesses nodes =
                        NodeProcesses.planned(3, directory, network).withHttp(3).startAndAwait()) {
            awaitKnownVersions(nodes);
            List<MemberAddresses> real = nodes.ids().stream().map(nodes::member).toList();
            List<MemberAddresses> drill = new ArrayList<>(List.of(nodes.member("n1")));
            for (String id : copied) {
                String spare = nodes.addMember();
                for (MemberAddresses member : real) {
                    network.reset(spare, member.id());
                }
                drill.add(nodes.member(spare).withId(id));
                nodes.process(id).pause();
                copy(nodes.dataDirectory(id), nodes.dataDirectory(spare));
                nodes.process(id).resume();
            }
            register(nodes.address("n1"));
            List<String> spares = List.of("n4", "n5");
            nodes.withMemberList(id -> spares.contains(id) ? drill : real);
            spares.forEach(nodes::start);
            await().atMost(TIMEOUT)
                    .until(() -> copied.stream()
                            .allMatch(id -> generation(nodes.dataDirectory("n4"), id)
                                    > generation(nodes.dataDirectory(id), id)));
            spares.forEach(nodes::kill);
            makeLeader(nodes, "n1");

            nodes.kill("n2");
            Files.move(nodes.dataDirectory("n2"), directory.resolve("current"));
            Files.move(nodes.dataDirectory("n4"), nodes.dataDirectory("n2"));
            nodes.start("n2");

            awaitRefusal(nodes, "n2", "has run with other copies");
            nodes.kill("n3");
            nodes.start("n3");
            assertThat(discover(nodes, "n3")).contains("10.0.0.1");

            nodes.kill("n2");
            Files.move(nodes.dataDirectory("n2"), nodes.dataDirectory("n4"));
            Files.move(directory.resolve("current"), nodes.dataDirectory("n2"));
            nodes.start("n2");
            assertThat(discover(nodes, "n2")).contains("10.0.0.1");
        }
    }

    private static void makeLeader(NodeProcesses nodes, String id) {
        await().atMost(TIMEOUT).ignoreExceptions().until(() -> {
            String leader = call(
                            nodes.address(id),
                            channel -> AdminServiceGrpc.newBlockingStub(channel)
                                    .status(StatusRequest.getDefaultInstance()))
                    .getHeader()
                    .getLeaderId();
            if (!leader.equals(id)) {
                call(
                        nodes.address(leader),
                        channel -> AdminServiceGrpc.newBlockingStub(channel)
                                .transferLeadership(TransferLeadershipRequest.newBuilder()
                                        .setNodeId(id)
                                        .build()));
            }
            return leader.equals(id);
        });
    }
}
