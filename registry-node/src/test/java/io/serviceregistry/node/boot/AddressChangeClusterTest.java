package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.proto.v1.ListMembersRequest;
import io.serviceregistry.proto.v1.Member;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that any or all nodes can change all their addresses, because a node is identified by its id and its data directory. */
@LongForm
class AddressChangeClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    private InProcessCluster nodes;
    private int registered;

    @BeforeEach
    void startCluster() throws Exception {
        nodes = InProcessCluster.stableLeader(directory, """
                stop:
                  drain: 100ms
                  leadership: 500ms
                """);
        awaitReady();
    }

    @AfterEach
    void stopCluster() throws Exception {
        nodes.close();
    }

    @Test
    void nodesChangeAddressesOneByOneAndThenAllAtOnce() throws Exception {
        register("n1");
        for (String id : nodes.ids()) {
            nodes.stop(id);
            nodes.reassignPorts(id);
            nodes.startAsync(id);
            awaitReady();
            register(id);
        }
        assertEveryNodeHasCurrentAddresses();

        nodes.stopAll();
        nodes.ids().forEach(nodes::reassignPorts);
        nodes.ids().forEach(nodes::startAsync);
        awaitReady();
        register("n1");
        assertEveryNodeHasCurrentAddresses();
        for (String id : nodes.ids()) {
            assertThat(client().addresses(id, "moving")).hasSize(registered);
        }

        // A plain restart must still work: addresses learned from peers take precedence over the original ones in the
        // Raft log.
        nodes.stop("n3");
        nodes.start("n3");
        awaitReady();
        register("n3");
        assertThat(nodes.faults()).isEmpty();
    }

    private void register(String node) throws Exception {
        registered++;
        client().register(node, "moving", "http://10.0.0.7:" + (8000 + registered));
    }

    private ProtocolClient client() {
        return ProtocolClient.of(nodes).get(0);
    }

    private void awaitReady() {
        eventually(() -> assertThat(nodes.ids()).allMatch(id -> nodes.status(id).getReady()));
    }

    private void assertEveryNodeHasCurrentAddresses() {
        for (String contact : nodes.ids()) {
            eventually(() -> assertThat(members(contact))
                    .extracting(Member::getGrpcAddress)
                    .isEqualTo(grpcAddresses()));
        }
    }

    private List<Member> members(String contact) {
        return nodes.admin(contact)
                .listMembers(ListMembersRequest.getDefaultInstance())
                .getMembersList();
    }

    private List<String> grpcAddresses() {
        return nodes.ids().stream()
                .map(id -> nodes.addMemberRequest(id).getGrpcAddress())
                .toList();
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(assertion);
    }
}
