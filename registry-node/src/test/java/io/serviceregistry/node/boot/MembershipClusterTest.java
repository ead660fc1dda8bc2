package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.StatusRuntimeException;
import io.serviceregistry.proto.v1.ListMembersRequest;
import io.serviceregistry.proto.v1.Member;
import io.serviceregistry.proto.v1.NodeRole;
import io.serviceregistry.proto.v1.RemoveMemberRequest;
import io.serviceregistry.proto.v1.ReplaceMemberRequest;
import io.serviceregistry.proto.v1.StatusResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests adding, removing and replacing members of a real cluster. */
class MembershipClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    private InProcessCluster nodes;
    private ProtocolClient client;
    private final AtomicInteger registered = new AtomicInteger();

    @BeforeEach
    void startCluster() throws Exception {
        nodes = new InProcessCluster(3, directory, """
                stop:
                  drain: 100ms
                  leadership: 500ms
                """);
        client = ProtocolClient.of(nodes).get(0);
        eventually(() -> assertThat(nodes.ids()).allMatch(id -> nodes.status(id).getReady()));
    }

    @AfterEach
    void stopCluster() throws Exception {
        nodes.close();
    }

    @Test
    void aWipedNodeNeverVotesAndIsReplacedInOneStep() throws Exception {
        register("n1");
        String wiped = nodes.others(leader()).get(0);
        String other = nodes.others(leader()).get(1);
        nodes.wipe(wiped);
        nodes.startAsync(wiped);
        ClusterHttpClient http = new ClusterHttpClient(nodes);
        eventually(() -> assertThat(http.send("GET", wiped, "/readyz", "").body())
                .contains("was bootstrapped with another data directory of " + wiped + "; waiting to be added")
                .contains("run registryctl members replace " + wiped));
        register(other); // the two remaining nodes are a majority

        eventually(() -> assertRejected(
                wiped + " is already a member", () -> nodes.admin(leader()).addMember(withWrongPeerAddress(wiped))));
        eventually(() -> assertRejected(other + " has not lost its disk", () -> replace(other)));
        eventually(() -> {
            try {
                replace(wiped);
            } catch (StatusRuntimeException e) {
                // An earlier attempt may have completed after its deadline.
                assertThat(e).hasMessageContaining(wiped + " has not lost its disk");
            }
        });

        eventually(() -> assertThat(nodes.status(wiped).getReady()).isTrue());
        eventually(() -> assertThat(voters(wiped)).containsExactly("n1", "n2", "n3"));
        assertEveryNodeHasAllInstances();
    }

    @Test
    void aClusterGrowsAndShrinksAndItsLeaderMayLeave() throws Exception {
        register("n1");
        nodes.startNewNode("n4");
        eventually(() -> assertRejected(
                "peer_address 127.0.0.1:1 of n4", () -> nodes.admin(leader()).addMember(withWrongPeerAddress("n4"))));
        eventually(() -> nodes.admin(leader()).addMember(nodes.addMemberRequest("n4")));
        eventually(() -> assertThat(nodes.status("n4").getReady()).isTrue());
        register("n4");
        eventually(() -> assertThat(voters("n4")).containsExactly("n1", "n2", "n3", "n4"));
        eventually(() -> assertThat(members("n2"))
                .filteredOn(member -> member.getNodeId().equals("n4"))
                .singleElement()
                .satisfies(n4 -> assertThat(n4.getGrpcAddress())
                        .isEqualTo(nodes.addMemberRequest("n4").getGrpcAddress())));

        String leaves = leader();
        remove(leaves);
        eventually(() -> assertThat(nodes.faults()).contains("this node was removed from the cluster"));
        nodes.stop(leaves);
        nodes.startAsync(leaves);
        eventually(() ->
                assertThat(nodes.faults()).anySatisfy(fault -> assertThat(fault).startsWith("REMOVED: ")));
        String stays = nodes.others(leaves).get(0);
        eventually(() -> register(stays));
        eventually(() -> assertThat(voters(stays)).hasSize(3).doesNotContain(leaves));
    }

    private io.serviceregistry.proto.v1.AddMemberRequest withWrongPeerAddress(String id) {
        return nodes.addMemberRequest(id).toBuilder()
                .setPeerAddress("127.0.0.1:1")
                .build();
    }

    private void replace(String id) {
        nodes.admin(leader())
                .replaceMember(ReplaceMemberRequest.newBuilder().setNodeId(id).build());
    }

    /** Removes a member. Retries at the new leader, because a leader that is to be removed first transfers leadership. */
    private void remove(String id) {
        eventually(() -> {
            String contact = leader();
            if (voters(contact).contains(id)) {
                nodes.admin(contact)
                        .removeMember(
                                RemoveMemberRequest.newBuilder().setNodeId(id).build());
            }
        });
    }

    private static void assertRejected(String why, org.assertj.core.api.ThrowableAssert.ThrowingCallable call) {
        assertThatThrownBy(call).isInstanceOf(StatusRuntimeException.class).hasMessageContaining(why);
    }

    private void register(String node) throws Exception {
        client.register(node, "members", "http://10.0.0.7:" + (8000 + registered.incrementAndGet()));
    }

    private void assertEveryNodeHasAllInstances() throws Exception {
        for (String id : nodes.ids()) {
            assertThat(client.addresses(id, "members")).hasSize(registered.get());
        }
    }

    private List<Member> members(String contact) {
        return nodes.admin(contact)
                .listMembers(ListMembersRequest.getDefaultInstance())
                .getMembersList();
    }

    private List<String> voters(String contact) {
        return members(contact).stream()
                .filter(Member::getVoter)
                .map(Member::getNodeId)
                .toList();
    }

    private String leader() {
        return nodes.ids().stream()
                .filter(this::isLeader)
                .findFirst()
                .orElseThrow(() -> new AssertionError("nobody leads"));
    }

    private boolean isLeader(String id) {
        try {
            StatusResponse status = nodes.status(id);
            return status.getReady() && status.getHeader().getRole() == NodeRole.NODE_ROLE_LEADER;
        } catch (AssertionError e) {
            return false;
        }
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().pollDelay(Duration.ZERO).atMost(TIMEOUT).ignoreExceptions().untilAsserted(assertion);
    }
}
