package io.serviceregistry.node.protocol.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.net.limits.PortLimits;
import io.serviceregistry.node.net.limits.PortQuotas;
import io.serviceregistry.node.net.listener.ListenerSettings;
import io.serviceregistry.node.net.listener.PortInUseException;
import io.serviceregistry.node.protocol.dns.DnsClientCodec.Response;
import io.serviceregistry.node.testkit.PlaintextFixtures;
import io.serviceregistry.node.testkit.ResponseMemoryFixtures;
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
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final byte[] ORDERS = DnsClientCodec.query("SRV", "orders.service.consul");

    private final DnsFixture zone = new DnsFixture(Map.of());
    private final InetSocketAddress address = new InetSocketAddress(
            InetAddress.getLoopbackAddress(), FreePorts.find(1).get(0));
    private final List<DnsServer> servers = new ArrayList<>();

    @AfterEach
    void close() throws InterruptedException {
        for (DnsServer server : servers) {
            server.close(TIMEOUT);
        }
    }

    @Test
    void servesUdpAfterGarbageDatagrams() throws Exception {
        zone.registerMany("orders", 2);
        start(TIMEOUT);
        try (DatagramSocket client = new DatagramSocket()) {
            client.setSoTimeout((int) TIMEOUT.toMillis());
            for (byte[] message : List.of(new byte[0], DnsClientCodec.withByte(new byte[8_000], 2, 0x80), ORDERS)) {
                client.send(new DatagramPacket(message, message.length, address));
            }
            DatagramPacket response = new DatagramPacket(new byte[512], 512);
            client.receive(response);

            assertThat(DnsClientCodec.read(Arrays.copyOf(response.getData(), response.getLength()))
                            .answers())
                    .hasSize(2);
        }
    }

    @Test
    void servesAllPipelinedQueriesAfterHalfClose() throws Exception {
        start(TIMEOUT);
        try (Socket client = connect()) {
            for (int id = 0; id < 200; id++) {
                send(client, DnsClientCodec.withByte(ORDERS, 1, id));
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
        start(TIMEOUT);
        try (Socket client = connect()) {
            send(client, ORDERS);
            Response response = receive(client);

            assertThat(response.truncated()).isFalse();
            assertThat(response.data())
                    .hasSizeGreaterThan(850)
                    .zipSatisfy(response.additional(), (srv, a) -> assertThat(a).startsWith(srv.split(" ", -1)[3]));
        }
    }

    @Test
    void queryThatWaitsForTheLeaderDoesNotBlockLaterOnes() throws Exception {
        zone.registerMany("orders", 1);
        CompletableFuture<CatalogView> confirmed = new CompletableFuture<>();
        zone.barrier = budget -> confirmed;
        start(TIMEOUT);
        try (Socket client = connect()) {
            send(client, DnsClientCodec.query("A", "absent.service.consul"));
            send(client, ORDERS);
            client.shutdownOutput();

            assertThat(receive(client).answers()).hasSize(1);
            confirmed.complete(zone.catchUp());
            assertThat(receive(client).code()).isEqualTo("NXDOMAIN");
        }
    }

    @Test
    void closesIdleConnection() throws Exception {
        start(Duration.ofMillis(50));
        try (Socket client = connect()) {
            assertThat(client.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void closesConnectionOnOversizedLengthPrefix() throws Exception {
        start(Duration.ofHours(1));
        try (Socket client = connect()) {
            client.getOutputStream().write(new byte[] {-1, -1});

            assertThat(client.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void closesConnectionBeyondTheLimit() throws Exception {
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
    void portInUseErrorNamesTheSetting() throws Exception {
        start(TIMEOUT);

        assertThatThrownBy(() -> start(TIMEOUT))
                .isInstanceOf(PortInUseException.class)
                .hasMessageStartingWith("dns.port");
    }

    /** Starts a DNS server with a limit of one TCP connection. */
    private void start(Duration requestTime) throws Exception {
        SystemClock clock = new SystemClock();
        Duration never = Duration.ofHours(1);
        PortLimits limits = new PortLimits(1, 1, 10, 1, 1, 1 << 20, never, requestTime, never);
        ListenerSettings listener = new ListenerSettings(
                "dns.port",
                address,
                PlaintextFixtures.TLS,
                PortQuotas.of(limits, limits, clock).clients());
        DnsZone names = new DnsZone(zone.config, "n1", new Random(1));
        DnsServer server = new DnsServer(listener, ResponseMemoryFixtures.ample(), loop -> {
            var lookup = new DnsCatalogLookup(zone.config, names, zone.catalogs, List::of, loop, Runnable::run);
            return new DnsQueryHandler(zone.config, names, lookup, UpstreamResolver.NONE, zone, clock);
        });
        servers.add(server);
        server.start();
    }

    private Socket connect() throws IOException {
        Socket client = new Socket(address.getAddress(), address.getPort());
        client.setSoTimeout((int) TIMEOUT.toMillis());
        return client;
    }

    private static void send(Socket client, byte[] query) throws IOException {
        DataOutputStream out = new DataOutputStream(client.getOutputStream());
        out.writeShort(query.length);
        out.write(query);
    }

    private static Response receive(Socket client) throws IOException {
        DataInputStream in = new DataInputStream(client.getInputStream());
        return DnsClientCodec.read(in.readNBytes(in.readUnsignedShort()));
    }
}
