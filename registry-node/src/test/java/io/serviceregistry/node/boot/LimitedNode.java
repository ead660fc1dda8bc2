package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.Port;
import io.serviceregistry.node.config.TlsMode;
import io.serviceregistry.node.connection.ConnectionRoom;
import io.serviceregistry.node.connection.Limit;
import io.serviceregistry.node.connection.PortLimits;
import io.serviceregistry.node.connection.Rooms;
import io.serviceregistry.node.connection.UnfinishedBytes;
import io.serviceregistry.node.testkit.Authority;
import io.serviceregistry.node.testkit.NodeFiles;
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
final class LimitedNode implements AutoCloseable {
    static final Duration LONG = Duration.ofSeconds(30);

    private static final MethodDescriptor.Marshaller<InputStream> AS_IT_IS = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(InputStream bytes) {
            return bytes;
        }

        @Override
        public InputStream parse(InputStream bytes) {
            return bytes;
        }
    };

    private final Authority authority = new Authority();
    private final Rooms rooms;
    private final NodesInOneJvm nodes;
    private final Visitor member;
    private final List<Wire> wires = new ArrayList<>();

    LimitedNode(Path directory, PortLimits limits) throws Exception {
        this(directory, limits, "");
    }

    /** Starts the node with additional YAML keys in the {@code tls} section. */
    LimitedNode(Path directory, PortLimits limits, String tlsKeys) throws Exception {
        this.member = new Visitor(authority.node("test", "n2"), authority);
        this.rooms = Rooms.of(limits, limits, new SystemClock());
        String tls = NodeFiles.issued(directory, authority, "test", "n1").section(TlsMode.ACCEPT) + tlsKeys;
        this.nodes =
                new NodesInOneJvm(1, directory.resolve("data"), NodesInOneJvm.QUICK_STOP + tls, id -> new NodeParts() {
                    @Override
                    public Rooms rooms(NodeConfig config, Clock clock) {
                        return rooms;
                    }
                });
        assertServesOthers();
    }

    /** Returns a request path of the given port whose handler waits for a request body. */
    static String path(Port port) {
        return "/"
                + switch (port) {
                    case GRPC -> AdminServiceGrpc.getStatusMethod().getFullMethodName();
                    case PEER -> PeerServiceGrpc.getCurrentTermMethod().getFullMethodName();
                    case RAFT ->
                        RaftServerProtocolServiceGrpc.getRequestVoteMethod().getFullMethodName();
                    case HTTP -> "register";
                };
    }

    Wire dial(Port port) throws IOException {
        return kept(new Wire(nodes.port("n1", port)));
    }

    /** Connects from the source address 127.0.0.{@code host}, which works on Linux. */
    Wire dialFrom(int host, Port port) throws IOException {
        return kept(new Wire(new Socket(
                InetAddress.getLoopbackAddress(),
                nodes.port("n1", port),
                InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) host}),
                0)));
    }

    Wire dialAsMember(Port port) throws IOException {
        return kept(new Wire(member.dial(nodes.port("n1", port), "TLSv1.3")));
    }

    /** Connects with TLS 1.3 and a client certificate that expires at {@code end}. The caller must close the socket. */
    SSLSocket dialWithCertificate(Port port, Instant end) throws Exception {
        return new Visitor(
                        authority.issue(Authority.request("spiffe://test/shop").notAfter(end)), authority)
                .dial(nodes.port("n1", port), "TLSv1.3");
    }

    /** Sends a GET request on a new HTTP/1.1 connection, and returns the raw response. */
    String get(String path) throws IOException {
        return dial(Port.HTTP)
                .text("GET " + path + " HTTP/1.1\r\nhost: 127.0.0.1\r\nconnection: close\r\n\r\n")
                .answer();
    }

    /** Sends {@code POST /register} and returns the raw response. {@code rest} contains further headers and the body. */
    String post(String rest) throws IOException {
        return dial(Port.HTTP)
                .text("POST /register HTTP/1.1\r\nhost: 127.0.0.1\r\nconnection: close\r\n" + rest)
                .answer();
    }

    /** Makes a unary gRPC call on a new connection. */
    void call(Port port, byte[] message, String compression) {
        call(nodes.port("n1", port), path(port), message, compression);
    }

    static void call(int port, String path, byte[] message, String compression) {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
        try {
            ClientCalls.blockingUnaryCall(
                    channel,
                    MethodDescriptor.newBuilder(AS_IT_IS, AS_IT_IS)
                            .setType(MethodDescriptor.MethodType.UNARY)
                            .setFullMethodName(path.substring(1))
                            .build(),
                    CallOptions.DEFAULT.withDeadlineAfter(LONG).withCompression(compression),
                    new ByteArrayInputStream(message));
        } finally {
            channel.shutdownNow();
        }
    }

    long refusals(Port port, Limit limit) {
        ConnectionRoom room = switch (port) {
            case GRPC, HTTP -> rooms.clients();
            case PEER -> rooms.peer();
            case RAFT -> rooms.raft();
        };
        return room.refusals().count(limit);
    }

    /** Closes the test's connections, then asserts that all ports serve clients and that all slots and request memory are released. */
    void assertServesOthers() throws IOException {
        await().pollDelay(Duration.ZERO).atMost(LONG).ignoreExceptions().untilAsserted(() -> {
            hangUp();
            assertThat(get("/v1/namespaces")).startsWith("HTTP/1.1 200");
            call(Port.GRPC, new byte[0], "identity");
            dial(Port.PEER).greet();
            dial(Port.RAFT).greet();
        });
        hangUp();
        await().pollInterval(Duration.ofMillis(10))
                .atMost(LONG)
                .untilAsserted(() -> assertThat(rooms.all())
                        .extracting(ConnectionRoom::served)
                        .containsOnly(0));
        UnfinishedBytes.awaitNone(rooms.clients());
        assertThat(nodes.faults()).isEmpty();
    }

    @Override
    public void close() throws Exception {
        hangUp();
        nodes.close();
    }

    private void hangUp() throws IOException {
        for (Wire wire : wires) {
            wire.close();
        }
        wires.clear();
    }

    private Wire kept(Wire wire) {
        wires.add(wire);
        return wire;
    }
}
