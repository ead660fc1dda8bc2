package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.net.limits.ConnectionQuota;
import io.serviceregistry.node.net.limits.PortLimitKind;
import io.serviceregistry.node.net.limits.PortLimits;
import io.serviceregistry.node.net.limits.PortQuotas;
import io.serviceregistry.node.net.limits.RequestMemoryAssertions;
import io.serviceregistry.node.testkit.NodeTlsFiles;
import io.serviceregistry.node.testkit.TestCertificateAuthority;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.time.SystemClock;
import io.serviceregistry.proto.peer.v1.PeerServiceGrpc;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLSocket;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;

/** An in-process node with port limits low enough for a test to reach, and the test's connections to it. Accepts TLS and plaintext. */
final class NodeWithLowLimits implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final MethodDescriptor.Marshaller<InputStream> RAW_BYTES = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(InputStream bytes) {
            return bytes;
        }

        @Override
        public InputStream parse(InputStream bytes) {
            return bytes;
        }
    };

    private final TestCertificateAuthority authority = new TestCertificateAuthority();
    private final NodeTlsFiles files;
    private final PortQuotas quotas;
    private final InProcessCluster nodes;
    private final TlsTestClient member;
    private final List<RawConnection> connections = new ArrayList<>();

    NodeWithLowLimits(Path directory, PortLimits limits) throws Exception {
        this(directory, limits, "");
    }

    /** Starts the node with additional YAML keys in the {@code tls} section. */
    NodeWithLowLimits(Path directory, PortLimits limits, String tlsKeys) throws Exception {
        this.member = new TlsTestClient(authority.node("test", "n2"), authority);
        this.quotas = PortQuotas.of(limits, limits, new SystemClock());
        this.files = NodeTlsFiles.issued(directory, authority, "test", "n1");
        String tls = files.section(NodeTlsMode.ACCEPT) + tlsKeys;
        this.nodes = new InProcessCluster(
                1, directory.resolve("data"), InProcessCluster.QUICK_STOP + tls, id -> new NodeTestHooks() {
                    @Override
                    public PortQuotas quotas(NodeConfig config, Clock clock) {
                        return quotas;
                    }
                });
        assertServesOthers();
    }

    /** Returns a request path of the given port whose handler waits for a request body. */
    static String path(PortType port) {
        return "/"
                + switch (port) {
                    case GRPC -> AdminServiceGrpc.getStatusMethod().getFullMethodName();
                    case PEER -> PeerServiceGrpc.getCurrentTermMethod().getFullMethodName();
                    case RAFT ->
                        RaftServerProtocolServiceGrpc.getRequestVoteMethod().getFullMethodName();
                    case HTTP -> "register";
                };
    }

    RawConnection dial(PortType port) throws IOException {
        return track(new RawConnection(nodes.port("n1", port)));
    }

    /** Connects from the source address 127.0.0.{@code host}, which works on Linux. */
    RawConnection dialFrom(int host, PortType port) throws IOException {
        return track(new RawConnection(new Socket(
                InetAddress.getLoopbackAddress(),
                nodes.port("n1", port),
                InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) host}),
                0)));
    }

    RawConnection dialAsMember(PortType port) throws IOException {
        return track(new RawConnection(member.dial(nodes.port("n1", port), "TLSv1.3")));
    }

    /** Connects with TLS 1.3 and a client certificate that expires at {@code expiry}. The caller must close the socket. */
    SSLSocket dialWithCertificate(PortType port, Instant expiry) throws Exception {
        return new TlsTestClient(
                        authority.issue(TestCertificateAuthority.request("spiffe://test/shop")
                                .notAfter(expiry)),
                        authority)
                .dial(nodes.port("n1", port), "TLSv1.3");
    }

    /** Connects with a client certificate of another CA, which the node trusts until {@link #trustOnlyItsOwnCa}. */
    RawConnection dialWithOtherCa(PortType port) throws Exception {
        TestCertificateAuthority other = new TestCertificateAuthority();
        files.trust(authority, other);
        TlsTestClient client =
                new TlsTestClient(other.issue(TestCertificateAuthority.request("spiffe://test/shop")), authority);
        await().atMost(TIMEOUT).until(() -> client.isAccepted(nodes.port("n1", port), "TLSv1.3"));
        return track(new RawConnection(client.dial(nodes.port("n1", port), "TLSv1.3")));
    }

    void trustOnlyItsOwnCa() throws IOException {
        files.trust(authority);
    }

    /** Sends a GET request on a new HTTP/1.1 connection, and returns the raw response. */
    String get(String path) throws IOException {
        return dial(PortType.HTTP)
                .sendText("GET " + path + " HTTP/1.1\r\nhost: 127.0.0.1\r\nconnection: close\r\n\r\n")
                .readResponse();
    }

    /** Sends {@code POST /register} and returns the raw response. {@code rest} contains further headers and the body. */
    String post(String rest) throws IOException {
        return dial(PortType.HTTP)
                .sendText("POST /register HTTP/1.1\r\nhost: 127.0.0.1\r\nconnection: close\r\n" + rest)
                .readResponse();
    }

    /** Makes a unary gRPC call on a new connection. */
    void call(PortType port, byte[] message, String compression) {
        call(nodes.port("n1", port), path(port), message, compression);
    }

    static void call(int port, String path, byte[] message, String compression) {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
        try {
            ClientCalls.blockingUnaryCall(
                    channel,
                    MethodDescriptor.newBuilder(RAW_BYTES, RAW_BYTES)
                            .setType(MethodDescriptor.MethodType.UNARY)
                            .setFullMethodName(path.substring(1))
                            .build(),
                    CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT).withCompression(compression),
                    new ByteArrayInputStream(message));
        } finally {
            channel.shutdownNow();
        }
    }

    long rejections(PortType port, PortLimitKind limit) {
        ConnectionQuota quota = switch (port) {
            case GRPC, HTTP -> quotas.clients();
            case PEER -> quotas.peer();
            case RAFT -> quotas.raft();
        };
        return quota.rejections().count(limit);
    }

    /** Closes the test's connections, then asserts that all ports serve clients and that all slots and request memory are released. */
    void assertServesOthers() throws IOException {
        await().pollDelay(Duration.ZERO).atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            closeConnections();
            assertThat(get("/v1/namespaces")).startsWith("HTTP/1.1 200");
            call(PortType.GRPC, new byte[0], "identity");
            dial(PortType.PEER).handshake();
            dial(PortType.RAFT).handshake();
        });
        closeConnections();
        await().pollInterval(Duration.ofMillis(10))
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(quotas.all())
                        .extracting(ConnectionQuota::served)
                        .containsOnly(0));
        RequestMemoryAssertions.awaitReleased(quotas.clients());
        assertThat(nodes.faults()).isEmpty();
    }

    @Override
    public void close() throws Exception {
        closeConnections();
        nodes.close();
    }

    private void closeConnections() throws IOException {
        for (RawConnection connection : connections) {
            connection.close();
        }
        connections.clear();
    }

    private RawConnection track(RawConnection connection) {
        connections.add(connection);
        return connection;
    }
}
