package io.serviceregistry.node.raft.upstream;

import static io.serviceregistry.node.raft.upstream.PlainRatisServer.configuration;
import static io.serviceregistry.node.raft.upstream.PlainRatisServer.eventually;
import static io.serviceregistry.node.raft.upstream.PlainRatisServer.fixed;
import static io.serviceregistry.node.raft.upstream.PlainRatisServer.peer;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.LongForm;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A server keeps the first address of a member, even after the member was removed and added with another address.
 *
 * <p><b>Version.</b> Ratis 3.3.1.
 *
 * <p><b>Steps.</b> n1 receives configuration entries that add n4, remove it, and add it with a new address. Then n1 starts an election.
 *
 * <p><b>Expected.</b> n1 connects to the address in its current configuration.
 *
 * <p><b>Actual.</b> n1 connects to the former address.
 *
 * <p><b>Consequence.</b> Until it restarts, n1 can neither request a vote from the moved member nor replicate to it.
 *
 * <p><b>Cause.</b> {@code ServerState.setRaftConf} calls {@code PeerProxyMap.addRaftPeers}, which ignores an id that it already has. No
 * configuration removes an id, and {@code resetProxy} reuses the old {@code RaftPeer}.
 *
 * <p><b>Suggested fix.</b> In {@code addRaftPeers}, close and replace the proxy if the address differs.
 *
 * <p><b>Note.</b> RATIS-2082 is related: it proposed that {@code RaftPeer.equals} compare addresses. That would not fix this map, whose
 * key is the id.
 */
@LongForm
class RatisStaleAddressClusterTest {

    @TempDir
    private Path directory;

    @Test
    void aMovedMemberIsContactedAtItsFormerAddress() throws IOException {
        assertThat(contactedAfterReplacingN4With("n4"))
                .as(fixed("the addressing by id in MemberIdTransport, MemberResolverProvider and MemberNameResolver"))
                .containsExactly("former address");
    }

    @Test
    void controlAMemberWithANewIdIsContactedAtTheNewAddress() throws IOException {
        assertThat(contactedAfterReplacingN4With("n5")).containsExactly("new address");
    }

    private List<String> contactedAfterReplacingN4With(String id) throws IOException {
        try (var n1 = new PlainRatisServer(directory);
                var former = ServerSocketChannel.open();
                var current = ServerSocketChannel.open()) {
            RaftPeer replacement = listen(id, current);
            AppendResult result = n1.append(
                    1,
                    configuration(0, peer("n1"), peer("n2"), peer("n3"), listen("n4", former)),
                    configuration(1, peer("n1"), peer("n2"), peer("n3")),
                    configuration(2, peer("n1"), peer("n2"), peer("n3"), replacement));
            assertThat(result).isEqualTo(AppendResult.SUCCESS);
            assertThat(n1.division().getRaftConf().getPeer(replacement.getId()).getAddress())
                    .isEqualTo(replacement.getAddress());

            assertThat(n1.startElection(TermIndex.valueOf(1, 2))).isTrue();

            List<String> contacted = new ArrayList<>();
            eventually("n1 connects", () -> {
                if (accept(former)) {
                    contacted.add("former address");
                }
                if (accept(current)) {
                    contacted.add("new address");
                }
                return !contacted.isEmpty();
            });
            return contacted;
        }
    }

    private static RaftPeer listen(String id, ServerSocketChannel listener) throws IOException {
        listener.bind(new InetSocketAddress("127.0.0.1", 0)).configureBlocking(false);
        return RaftPeer.newBuilder()
                .setId(id)
                .setAddress("127.0.0.1:" + listener.socket().getLocalPort())
                .build();
    }

    private static boolean accept(ServerSocketChannel listener) throws IOException {
        try (SocketChannel connection = listener.accept()) {
            return connection != null;
        }
    }
}
