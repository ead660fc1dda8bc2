package io.serviceregistry.node.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.NodeConfigLoader;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.net.listener.ListenerSettings;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.testkit.NodeTlsFiles;
import io.serviceregistry.node.testkit.PlaintextFixtures;
import io.serviceregistry.node.testkit.TestCertificateAuthority;
import io.serviceregistry.node.time.SystemClock;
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
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how a restore detects that the cluster from which its backup was taken is still running. */
class OldClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Executor DELAYED = CompletableFuture.delayedExecutor(4, TimeUnit.SECONDS);

    private final IntroduceResponse bootstrapNode = IntroduceResponse.newBuilder()
            .setStanding(Standing.newBuilder()
                    .setNodeId("n1")
                    .setIncarnation("i1")
                    .setPhase(MembershipPhase.MEMBERSHIP_PHASE_FOUNDER)
                    .putFounders("n1", "i1")
                    .addConfigured("n1"))
            .build();

    @Test
    void detectsASlowMember() throws IOException {
        Server member = peer(observer -> DELAYED.execute(() -> {
            observer.onNext(bootstrapNode);
            observer.onCompleted();
        }));
        try {
            assertThat(evidence("127.0.0.1:" + member.getPort(), TIMEOUT))
                    .contains("is still running: n1 of cluster old runs at 127.0.0.1:" + member.getPort());
        } finally {
            member.shutdownNow();
        }
    }

    @Test
    void anUnresponsiveAddressCountsAsPossiblyRunning() throws IOException {
        try (ServerSocket paused = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            assertThat(evidence("127.0.0.1:" + paused.getLocalPort(), Duration.ofSeconds(1)))
                    .contains("may still be running: neither a response nor a refused connection within 1 s"
                            + " from 127.0.0.1:" + paused.getLocalPort());
        }
    }

    @Test
    void ignoresClosedPortsUnknownHostsAndOtherClusters() throws IOException {
        assertThat(evidence("127.0.0.1:" + FreePorts.find(1).get(0), TIMEOUT)).isEmpty();
        assertThat(evidence("nobody.invalid:7701", TIMEOUT)).isEmpty();
        Server other = peer(observer -> observer.onError(Status.FAILED_PRECONDITION.asRuntimeException()));
        try {
            assertThat(evidence("127.0.0.1:" + other.getPort(), TIMEOUT)).isEmpty();
        } finally {
            other.shutdownNow();
        }
    }

    @ParameterizedTest
    @CsvSource({"REQUIRED, REQUIRED", "REQUIRED, OFF", "OFF, REQUIRED"})
    void aFailedTlsHandshakeCountsAsPossiblyRunning(NodeTlsMode old, NodeTlsMode restored, @TempDir Path directory)
            throws Exception {
        TestCertificateAuthority authority = new TestCertificateAuthority();
        NodeTls ofOld = NodeTlsFiles.issued(directory, authority, "old", "n1").open(old, new SystemClock());
        NodeTls ofNew = NodeTlsFiles.issued(directory, authority, "new", "n1").open(restored, new SystemClock());
        PeerServer member = new PeerServer(
                OriginSource.unidentified("local", "n1"),
                new ListenerSettings(
                        "peer",
                        new InetSocketAddress("127.0.0.1", 0),
                        ofOld,
                        PlaintextFixtures.quotas().peer()),
                List.of());
        member.start();
        try {
            assertThat(evidence("127.0.0.1:" + member.port(), ofNew, Duration.ofSeconds(1)))
                    .get()
                    .asString()
                    .startsWith("may still be running")
                    .contains(":" + member.port());
        } finally {
            member.close(TIMEOUT);
        }
    }

    private interface Responder {
        void respond(StreamObserver<IntroduceResponse> observer);
    }

    private static Server peer(Responder responder) throws IOException {
        return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new MembershipServiceImplBase() {
                    @Override
                    public void introduce(IntroduceRequest request, StreamObserver<IntroduceResponse> observer) {
                        responder.respond(observer);
                    }
                })
                .build()
                .start();
    }

    private static Optional<String> evidence(String oldPeer, Duration timeout) {
        return evidence(oldPeer, PlaintextFixtures.TLS, timeout);
    }

    private static Optional<String> evidence(String oldPeer, NodeTls tls, Duration timeout) {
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
        return OldClusterDetector.findEvidence("old", Set.of(HostPort.parse("peer", oldPeer)), config, tls, timeout);
    }
}
