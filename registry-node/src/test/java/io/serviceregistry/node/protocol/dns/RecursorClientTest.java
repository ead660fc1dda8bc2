package io.serviceregistry.node.protocol.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.protocol.dns.wire.DnsQuery;
import io.serviceregistry.node.protocol.dns.wire.DnsResponseWriter;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests queries to upstream DNS resolvers, which the test simulates on loopback sockets. */
class RecursorClientTest {
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final DnsQuery QUERY =
            DnsQuery.read(DnsClientCodec.query("A", "db.example")).orElseThrow();

    @SuppressWarnings("deprecation") // as in DnsServer
    private final EventLoopGroup thread = new NioEventLoopGroup(1);

    private final List<InetSocketAddress> addresses = FreePorts.find(2).stream()
            .map(port -> new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
            .toList();
    private RecursorClient recursors =
            new RecursorClient(addresses, thread, new Random(1), Duration.ofMillis(TIMEOUT_MILLIS));

    @AfterEach
    void close() {
        var unused = thread.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }

    @Test
    void aFailingResolverIsSkippedAndForgedResponsesAreIgnored() throws Exception {
        try (DatagramSocket failing = new DatagramSocket(addresses.get(0));
                DatagramSocket working = new DatagramSocket(addresses.get(1))) {
            CompletableFuture<Optional<byte[]>> response = exchange();

            respond(failing, List.of(query -> DnsClientCodec.response(query, 2)));
            respond(
                    working,
                    List.of(
                            query -> DnsClientCodec.response(DnsClientCodec.withByte(query, 0, ~query[0]), 0),
                            query -> DnsClientCodec.response(DnsClientCodec.withByte(query, 13, 'x'), 0),
                            query -> new byte[3],
                            query -> DnsClientCodec.response(query, 0, "db.example A 10.0.0.7")));

            DnsClientCodec.Response answer = DnsClientCodec.read(response.join().orElseThrow());
            assertThat(answer.data()).containsExactly("10.0.0.7");
            assertThat(answer.id()).isEqualTo(QUERY.id());
        }
    }

    @Test
    void aTruncatedResponseIsFetchedOverTcp() throws Exception {
        try (DatagramSocket udp = new DatagramSocket(addresses.get(0));
                ServerSocket tcp = new ServerSocket()) {
            tcp.bind(addresses.get(0));
            tcp.setSoTimeout(TIMEOUT_MILLIS);
            CompletableFuture<Optional<byte[]>> response = exchange();

            respond(udp, List.of(query -> DnsClientCodec.response(query, DnsResponseWriter.TRUNCATED)));
            try (Socket connection = tcp.accept()) {
                DataInputStream in = new DataInputStream(connection.getInputStream());
                byte[] whole =
                        DnsClientCodec.response(in.readNBytes(in.readUnsignedShort()), 0, "db.example A 10.0.0.7");
                DataOutputStream out = new DataOutputStream(connection.getOutputStream());
                out.writeShort(whole.length);
                out.write(whole);
            }

            assertThat(DnsClientCodec.read(response.join().orElseThrow()).data())
                    .containsExactly("10.0.0.7");
        }
    }

    @Test
    void queriesBeyondTheLimitFailAtOnceAndTheOthersTimeOut() throws Exception {
        try (DatagramSocket unresponsive = new DatagramSocket(addresses.get(0))) {
            recursors = new RecursorClient(
                    List.of((InetSocketAddress) unresponsive.getLocalSocketAddress()),
                    thread,
                    new Random(1),
                    Duration.ofMillis(50));
            CompletableFuture<Optional<byte[]>> last = CompletableFuture.supplyAsync(
                            () -> {
                                for (int i = 1; i < RecursorClient.MAX_PENDING; i++) {
                                    assertThat(recursors.exchange(QUERY)).isNotDone();
                                }
                                CompletableFuture<Optional<byte[]>> admitted = recursors.exchange(QUERY);
                                assertThat(recursors.exchange(QUERY)).isCompletedWithValue(Optional.empty());
                                return admitted;
                            },
                            thread)
                    .join();

            assertThat(last.join()).isEmpty();
        }
    }

    private CompletableFuture<Optional<byte[]>> exchange() {
        return CompletableFuture.completedFuture(QUERY).thenComposeAsync(recursors::exchange, thread);
    }

    private static void respond(DatagramSocket socket, List<UnaryOperator<byte[]>> responses) throws IOException {
        DatagramPacket query = new DatagramPacket(new byte[512], 512);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.receive(query);
        for (UnaryOperator<byte[]> response : responses) {
            byte[] bytes = response.apply(Arrays.copyOf(query.getData(), query.getLength()));
            socket.send(new DatagramPacket(bytes, bytes.length, query.getSocketAddress()));
        }
    }
}
