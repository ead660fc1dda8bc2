package io.serviceregistry.node.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.boot.FreePorts;
import io.serviceregistry.node.codec.Backup;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.NodeConfigLoader;
import io.serviceregistry.node.config.TlsMode;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.door.Listener;
import io.serviceregistry.node.testkit.Authority;
import io.serviceregistry.node.testkit.NodeFiles;
import io.serviceregistry.node.testkit.Plaintext;
import io.serviceregistry.node.time.SystemClock;
import io.serviceregistry.node.tls.Tls;
import io.serviceregistry.proto.peer.v1.IntroduceRequest;
import io.serviceregistry.proto.peer.v1.IntroduceResponse;
import io.serviceregistry.proto.peer.v1.MembershipPhase;
import io.serviceregistry.proto.peer.v1.MembershipServiceGrpc.MembershipServiceImplBase;
import io.serviceregistry.proto.peer.v1.Standing;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how a restore detects that the cluster from which its backup was taken is still running. */
class OldClusterTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Executor SLOWLY = CompletableFuture.delayedExecutor(4, TimeUnit.SECONDS);

    private final IntroduceResponse founder = IntroduceResponse.newBuilder()
            .setStanding(Standing.newBuilder()
                    .setNodeId("n1")
                    .setIncarnation("i1")
                    .setPhase(MembershipPhase.MEMBERSHIP_PHASE_FOUNDER)
                    .putFounders("n1", "i1")
                    .addConfigured("n1"))
            .build();

    @Test
    void aMemberThatIsSlowIsThere() throws IOException {
        Server member = peer(answer -> SLOWLY.execute(() -> {
            answer.onNext(founder);
            answer.onCompleted();
        }));
        try {
            assertThat(sign("127.0.0.1:" + member.getPort(), PATIENCE))
                    .contains("is still running: n1 of cluster old runs at 127.0.0.1:" + member.getPort());
        } finally {
            member.shutdownNow();
        }
    }

    @Test
    void whoNeitherAnswersNorRefusesMayBeThere() throws IOException {
        try (ServerSocket paused = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            assertThat(sign("127.0.0.1:" + paused.getLocalPort(), Duration.ofSeconds(1)))
                    .contains("may still be running: neither a response nor a refused connection within 1 s"
                            + " from 127.0.0.1:" + paused.getLocalPort());
        }
    }

    @Test
    void aRefusedConnectionAnUnknownHostAndAnotherClusterAreNoSign() throws IOException {
        assertThat(sign("127.0.0.1:" + FreePorts.find(1).get(0), PATIENCE)).isEmpty();
        assertThat(sign("nobody.invalid:7701", PATIENCE)).isEmpty();
        Server other = peer(answer -> answer.onError(Status.FAILED_PRECONDITION.asRuntimeException()));
        try {
            assertThat(sign("127.0.0.1:" + other.getPort(), PATIENCE)).isEmpty();
        } finally {
            other.shutdownNow();
        }
    }

    @ParameterizedTest
    @CsvSource({"REQUIRED, REQUIRED", "REQUIRED, OFF", "OFF, REQUIRED"})
    void aMemberWithWhomNoHandshakeSucceedsMayBeThere(TlsMode old, TlsMode restored, @TempDir Path directory)
            throws Exception {
        Authority authority = new Authority();
        Tls ofOld = NodeFiles.issued(directory, authority, "old", "n1").open(old, new SystemClock());
        Tls ofNew = NodeFiles.issued(directory, authority, "new", "n1").open(restored, new SystemClock());
        PeerServer member = new PeerServer(
                "n1",
                new Listener(
                        "peer",
                        new InetSocketAddress("127.0.0.1", 0),
                        ofOld,
                        Plaintext.rooms().peer()),
                List.of());
        member.start();
        try {
            assertThat(sign("127.0.0.1:" + member.port(), ofNew, Duration.ofSeconds(1)))
                    .get()
                    .asString()
                    .startsWith("may still be running")
                    .contains(":" + member.port());
        } finally {
            member.close(PATIENCE);
        }
    }

    private interface Answering {
        void to(StreamObserver<IntroduceResponse> answer);
    }

    private static Server peer(Answering answering) throws IOException {
        return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new MembershipServiceImplBase() {
                    @Override
                    public void introduce(IntroduceRequest request, StreamObserver<IntroduceResponse> answer) {
                        answering.to(answer);
                    }
                })
                .build()
                .start();
    }

    private static Optional<String> sign(String oldPeer, Duration patience) {
        return sign(oldPeer, Plaintext.TLS, patience);
    }

    private static Optional<String> sign(String oldPeer, Tls tls, Duration patience) {
        List<Integer> ports = FreePorts.find(3);
        NodeConfig config = NodeConfigLoader.parse("""
                cluster:
                  id: new
                  members:
                    - {id: n1, grpc: "127.0.0.1:%d", peer: "127.0.0.1:%d", raft: "127.0.0.1:%d"}
                node:
                  id: n1
                  data-dir: unused
                """.formatted(ports.toArray()), Map.of());
        return OldCluster.findSign(new Backup("old", List.of(oldPeer), StateImage.empty()), config, tls, patience);
    }
}
