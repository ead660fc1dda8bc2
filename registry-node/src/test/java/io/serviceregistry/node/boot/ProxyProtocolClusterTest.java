package io.serviceregistry.node.boot;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.net.limits.ConnectionRejectionCounter;
import io.serviceregistry.node.testkit.LogCapture;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests which address a node attributes to a caller behind a TCP load balancer. Needs Linux for its further loopback addresses. */
@EnabledOnOs(OS.LINUX)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ProxyProtocolClusterTest {
    private static final String BALANCER = "127.0.0.2";
    private static final String UNLISTED = "127.0.0.3";
    private static final String HTTP_PROXY = "192.0.2.80";
    private static final String FORGED = "198.51.100.66";
    private static final int MAX_PER_ADDRESS = 20;

    /** A DNS header with the id 7, and a question for the SOA record of "consul". */
    private static final String SOA_QUERY = "000700000001000000000000" + "06636f6e73756c0000060001";

    /** A version 2 header for UDP from 192.0.2.7:40000 to 192.0.2.100:53. */
    private static final String UDP_HEADER = "0d0a0d0a000d0a515549540a" + "2112000c" + "c0000207c00002649c400035";

    @TempDir
    private static Path directory;

    private static InProcessCluster nodes;
    private static int consulPort;
    private static int dnsPort;

    @BeforeAll
    static void start() throws Exception {
        List<Integer> ports = FreePorts.find(3);
        consulPort = ports.get(0);
        dnsPort = ports.get(1);
        nodes = new InProcessCluster(
                1,
                directory,
                InProcessCluster.QUICK_STOP
                        + """
                auth: {proxy-protocol-sources: [%s], trusted-proxies: [%s]}
                audit: {file: '%s'}
                limits: {max-connections-per-address: %d}
                consul: {enabled: true, port: %d}
                dns: {enabled: true, port: %d, recursors: ["127.0.0.1:%d"]}
                """.formatted(
                                        BALANCER,
                                        HTTP_PROXY,
                                        directory.resolve("audit"),
                                        MAX_PER_ADDRESS,
                                        consulPort,
                                        dnsPort,
                                        ports.get(2)));
        await().atMost(Duration.ofMinutes(1)).until(() -> nodes.status("n1").getReady());
    }

    @AfterAll
    static void stop() throws Exception {
        nodes.close();
    }

    @Test
    void hostsBehindAListedBalancerKeepTheirOwnServices() throws Exception {
        for (String host : List.of("192.0.2.1", "192.0.2.2")) {
            assertThat(registerOverHttp(BALANCER, header(host), "web")).startsWith("HTTP/1.1 200");
        }

        assertThat(exchange(UNLISTED, consulPort, request("GET /v1/catalog/service/web", "")))
                .contains("\"Address\":\"192.0.2.1\"", "\"Address\":\"192.0.2.2\"")
                .doesNotContain(BALANCER, FORGED);
    }

    @Test
    void aGrpcCallerHasTheAddressFromTheHeader() throws Exception {
        registerOverGrpc(BALANCER, header("192.0.2.3"), "rpc");

        assertRegisteredFrom("192.0.2.3", "rpc");
    }

    @Test
    @Order(1) // only the first rejection in a minute is logged
    void aCallerThatIsNotListedCannotChooseItsAddress() throws Exception {
        try (LogCapture log = new LogCapture(ConnectionRejectionCounter.class.getName())) {
            assertThat(registerOverHttp(UNLISTED, header(FORGED), "forged")).isEmpty();
            assertThatThrownBy(() -> registerOverGrpc(UNLISTED, header(FORGED), "forged"))
                    .isInstanceOf(StatusRuntimeException.class);
            assertThat(log.lines)
                    .filteredOn(line -> line.contains(UNLISTED))
                    .singleElement()
                    .asString()
                    .contains("auth.proxy-protocol-sources");
        }
        registerOverHttp(UNLISTED, "", "unlisted-http");
        registerOverGrpc(UNLISTED, "", "unlisted-grpc");

        assertRegisteredFrom(UNLISTED, "unlisted-http");
        assertRegisteredFrom(UNLISTED, "unlisted-grpc");
        assertThat(directory.resolve("audit")).content().doesNotContain("default/forged");
    }

    @Test
    void aClientOfTheBalancerCannotAddASecondHeader() throws Exception {
        String headers = header("192.0.2.4") + header(FORGED);

        assertThat(registerOverHttp(BALANCER, headers, "forged")).doesNotStartWith("HTTP/1.1 200");
        assertThatThrownBy(() -> registerOverGrpc(BALANCER, headers, "forged"))
                .isInstanceOf(StatusRuntimeException.class);
    }

    @Test
    void aListedAddressWithoutAHeaderIsTheCallerAndNotATrustedProxy() throws Exception {
        registerOverHttp(BALANCER, "", "local-http");
        registerOverGrpc(BALANCER, "", "local-grpc");

        assertRegisteredFrom(BALANCER, "local-http");
        assertRegisteredFrom(BALANCER, "local-grpc");
    }

    @Test
    void aTrustedProxyBehindTheBalancerReportsItsOwnCaller() throws Exception {
        registerOverHttp(BALANCER, header(HTTP_PROXY), "chained-http");
        registerOverGrpc(BALANCER, header(HTTP_PROXY), "chained-grpc");

        assertRegisteredFrom(FORGED, "chained-http");
        assertRegisteredFrom(FORGED, "chained-grpc");
    }

    @Test
    void theConnectionLimitAppliesToEachClientOfTheBalancer() throws Exception {
        int port = nodes.port("n1", PortType.HTTP);
        String lookup = request("GET /v1/namespaces/default/services", "");
        List<Socket> open = new ArrayList<>();
        try {
            while (open.size() < MAX_PER_ADDRESS) {
                Socket connection =
                        connect(BALANCER, port, header("192.0.2.5") + "GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n");
                open.add(connection);
                assertThat(connection.getInputStream().read()).isEqualTo('H');
            }

            assertThat(exchange(BALANCER, port, header("192.0.2.5") + lookup)).contains("max-connections-per-address");
            assertThat(exchange(BALANCER, port, header("192.0.2.6") + lookup)).startsWith("HTTP/1.1 200");
        } finally {
            for (Socket connection : open) {
                connection.close();
            }
        }
    }

    @Test
    void dnsOverTcpAcceptsTheHeader() throws Exception {
        byte[] query = HexFormat.of().parseHex("0018" + SOA_QUERY);
        try (Socket connection = connect(BALANCER, dnsPort, header("192.0.2.7"))) {
            connection.getOutputStream().write(query);
            DataInputStream response = new DataInputStream(connection.getInputStream());

            assertThat(response.readUnsignedShort()).isPositive();
            assertThat(response.readUnsignedShort()).isEqualTo(7);
        }
    }

    @Test
    void dnsOverUdpHasTheAddressFromTheHeaderOfAListedBalancer() throws Exception {
        // Only loopback callers may use the recursors, which a response reports with the flag RA.
        assertThat(dnsOverUdp(BALANCER, SOA_QUERY)).startsWith("00078480");
        assertThat(dnsOverUdp(BALANCER, UDP_HEADER + SOA_QUERY)).startsWith("00078400");
    }

    @Test
    void dnsOverUdpDropsAHeaderThatIsInvalidOrFromAnUnlistedAddress() throws Exception {
        String other = SOA_QUERY.replaceFirst("0007", "0008");
        String incomplete = UDP_HEADER.substring(0, 40);
        String unknownVersion = UDP_HEADER.replace("2112", "3112") + other;

        assertThat(dnsOverUdp(UNLISTED, UDP_HEADER + other, SOA_QUERY)).startsWith("0007");
        assertThat(dnsOverUdp(BALANCER, incomplete, unknownVersion, UDP_HEADER, SOA_QUERY))
                .startsWith("0007");
    }

    /** Sends datagrams, and returns the first response. Both are in hexadecimal digits. */
    private static String dnsOverUdp(String source, String... datagrams) throws IOException {
        try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getByName(source))) {
            socket.setSoTimeout(30_000);
            for (String datagram : datagrams) {
                byte[] bytes = HexFormat.of().parseHex(datagram);
                socket.send(new DatagramPacket(bytes, bytes.length, InetAddress.getLoopbackAddress(), dnsPort));
            }
            DatagramPacket response = new DatagramPacket(new byte[512], 512);
            socket.receive(response);
            return HexFormat.of().formatHex(response.getData(), 0, response.getLength());
        }
    }

    private static String header(String client) {
        return "PROXY TCP4 " + client + " 192.0.2.100 40000 443\r\n";
    }

    /** Returns a request that claims another address in {@code X-Forwarded-For}, as all requests of this test do. */
    private static String request(String methodAndPath, String body) {
        return methodAndPath + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nX-Forwarded-For: " + FORGED
                + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }

    private static String registerOverHttp(String source, String header, String service) throws IOException {
        return exchange(
                source,
                consulPort,
                header + request("PUT /v1/agent/service/register", "{\"Name\":\"" + service + "\"}"));
    }

    /** Registers through a relay that connects from {@code source}, and sends the header first. */
    private static void registerOverGrpc(String source, String header, String service) throws IOException {
        ExecutorService relay = Executors.newCachedThreadPool();
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket node = connect(source, nodes.port("n1", PortType.GRPC), header)) {
            var unused = relay.submit(() -> {
                try (Socket client = listener.accept()) {
                    var unusedRequests =
                            relay.submit(() -> client.getInputStream().transferTo(node.getOutputStream()));
                    return node.getInputStream().transferTo(client.getOutputStream());
                }
            });
            ManagedChannel channel = NettyChannelBuilder.forAddress(listener.getLocalSocketAddress())
                    .usePlaintext()
                    .build();
            Metadata headers = new Metadata();
            headers.put(Metadata.Key.of("x-forwarded-for", Metadata.ASCII_STRING_MARSHALLER), FORGED);
            RegisterRequest.Builder request = RegisterRequest.newBuilder();
            request.getInstanceBuilder().getKeyBuilder().setService(service).setInstanceId("i");
            try {
                RegistrationServiceGrpc.newBlockingStub(channel)
                        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                        .withDeadlineAfter(30, TimeUnit.SECONDS)
                        .register(request.build());
            } finally {
                channel.shutdownNow();
            }
        } finally {
            relay.shutdown();
        }
    }

    /** Returns the response, or an empty string if the node closes the connection without one. */
    private static String exchange(String source, int port, String text) throws IOException {
        try (Socket connection = connect(source, port, text)) {
            return new String(connection.getInputStream().readAllBytes(), ISO_8859_1);
        } catch (SocketException reset) {
            return "";
        }
    }

    private static Socket connect(String source, int port, String text) throws IOException {
        Socket connection = new Socket(InetAddress.getLoopbackAddress(), port, InetAddress.getByName(source), 0);
        connection.setSoTimeout(30_000);
        connection.getOutputStream().write(text.getBytes(ISO_8859_1));
        return connection;
    }

    private static void assertRegisteredFrom(String address, String service) {
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(directory.resolve("audit"))
                        .content()
                        .contains("\"from\":\"" + address + "\",\"what\":\"register default/" + service + "/"));
    }
}
