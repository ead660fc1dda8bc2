package io.serviceregistry.node.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.boot.FreePorts;
import io.serviceregistry.node.connection.PortLimits;
import io.serviceregistry.node.connection.Rooms;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.dns.Messages.Answer;
import io.serviceregistry.node.door.Listener;
import io.serviceregistry.node.door.PortInUseException;
import io.serviceregistry.node.testkit.Plaintext;
import io.serviceregistry.node.testkit.ResponseBudgets;
import io.serviceregistry.node.time.SystemClock;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the DNS server over real UDP and TCP sockets. */
class DnsServerTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final byte[] ORDERS = Messages.question("SRV", "orders.service.consul");

    private final TestedZone zone = new TestedZone(Map.of());
    private final InetSocketAddress address = new InetSocketAddress(
            InetAddress.getLoopbackAddress(), FreePorts.find(1).get(0));
    private final List<DnsServer> servers = new ArrayList<>();

    @AfterEach
    void close() throws InterruptedException {
        for (DnsServer server : servers) {
            server.close(PATIENCE);
        }
    }

    @Test
    void datagramIsAnsweredAfterScraps() throws Exception {
        zone.registerMany("orders", 2);
        start(PATIENCE);
        try (DatagramSocket client = new DatagramSocket()) {
            client.setSoTimeout((int) PATIENCE.toMillis());
            for (byte[] message : List.of(new byte[0], Messages.withByte(new byte[8_000], 2, 0x80), ORDERS)) {
                client.send(new DatagramPacket(message, message.length, address));
            }
            DatagramPacket answer = new DatagramPacket(new byte[512], 512);
            client.receive(answer);

            assertThat(Messages.read(Arrays.copyOf(answer.getData(), answer.getLength()))
                            .answers())
                    .hasSize(2);
        }
    }

    @Test
    void pipelinedQuestionsAreAllAnsweredThoughTheClientHasEndedItsSide() throws Exception {
        start(PATIENCE);
        try (Socket client = connect()) {
            for (int id = 0; id < 200; id++) {
                send(client, Messages.withByte(ORDERS, 1, id));
            }
            client.shutdownOutput();

            for (int id = 0; id < 200; id++) {
                assertThat(receive(client).id()).isEqualTo(id);
            }
            assertThat(client.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void aServiceTooLargeForTcpGetsASubsetWithAnAddressForEachTarget() throws Exception {
        zone.registerMany("orders", 1_000);
        start(PATIENCE);
        try (Socket client = connect()) {
            send(client, ORDERS);
            Answer answer = receive(client);

            assertThat(answer.truncated()).isFalse();
            assertThat(answer.data())
                    .hasSizeGreaterThan(850)
                    .zipSatisfy(answer.additional(), (srv, a) -> assertThat(a).startsWith(srv.split(" ", -1)[3]));
        }
    }

    @Test
    void questionThatWaitsForTheLeaderIsOvertaken() throws Exception {
        zone.registerMany("orders", 1);
        CompletableFuture<CatalogView> confirmed = new CompletableFuture<>();
        zone.barrier = budget -> confirmed;
        start(PATIENCE);
        try (Socket client = connect()) {
            send(client, Messages.question("A", "absent.service.consul"));
            send(client, ORDERS);
            client.shutdownOutput();

            assertThat(receive(client).answers()).hasSize(1);
            confirmed.complete(zone.catchUp());
            assertThat(receive(client).code()).isEqualTo("NXDOMAIN");
        }
    }

    @Test
    void idleConnectionEnds() throws Exception {
        start(Duration.ofMillis(50));
        try (Socket client = connect()) {
            assertThat(client.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void lengthBeyondAnyQuestionEndsTheConnection() throws Exception {
        start(Duration.ofHours(1));
        try (Socket client = connect()) {
            client.getOutputStream().write(new byte[] {-1, -1});

            assertThat(client.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void connectionBeyondTheLimitEnds() throws Exception {
        start(Duration.ofHours(1));
        try (Socket first = connect();
                Socket second = connect()) {
            send(first, ORDERS);
            assertThat(receive(first).code()).isEqualTo("NXDOMAIN");
            send(second, ORDERS);

            assertThat(second.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void takenPortIsNamedByItsKey() throws Exception {
        start(PATIENCE);

        assertThatThrownBy(() -> start(PATIENCE))
                .isInstanceOf(PortInUseException.class)
                .hasMessageStartingWith("dns.port");
    }

    /** Starts a DNS server with a limit of one TCP connection. */
    private void start(Duration requestTime) throws Exception {
        SystemClock clock = new SystemClock();
        Duration never = Duration.ofHours(1);
        PortLimits limits = new PortLimits(1, 1, 10, 1, 1, 1 << 20, never, requestTime, never);
        Listener listener = new Listener(
                "dns.port",
                address,
                Plaintext.TLS,
                Rooms.of(limits, limits, clock).clients());
        DnsServer server = new DnsServer(
                listener,
                ResponseBudgets.ample(),
                zone.config,
                "n1",
                zone.discovery,
                zone,
                clock,
                new Random(1),
                new Random(2),
                Runnable::run);
        servers.add(server);
        server.start();
    }

    private Socket connect() throws IOException {
        Socket client = new Socket(address.getAddress(), address.getPort());
        client.setSoTimeout((int) PATIENCE.toMillis());
        return client;
    }

    private static void send(Socket client, byte[] question) throws IOException {
        DataOutputStream out = new DataOutputStream(client.getOutputStream());
        out.writeShort(question.length);
        out.write(question);
    }

    private static Answer receive(Socket client) throws IOException {
        DataInputStream in = new DataInputStream(client.getInputStream());
        return Messages.read(in.readNBytes(in.readUnsignedShort()));
    }
}
