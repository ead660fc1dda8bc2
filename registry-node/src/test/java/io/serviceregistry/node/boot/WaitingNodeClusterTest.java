package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.proto.v1.StatusRequest;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the responses of a node, n2, that has an empty data directory and is waiting to be added to the cluster of n1. */
class WaitingNodeClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<Integer> PORTS = FreePorts.find(2);
    private static final int CONSUL_PORT = PORTS.get(0);
    private static final int DNS_PORT = PORTS.get(1);
    private static final int SERVFAIL = 2;

    private static InProcessCluster nodes;
    private static ClusterHttpClient http;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        nodes = new InProcessCluster(1, directory, id -> id.equals("n1") ? "" : """
                consul: {enabled: true, port: %d}
                eureka: {enabled: true}
                dns: {enabled: true, port: %d}
                """.formatted(CONSUL_PORT, DNS_PORT));
        nodes.startNewNode("n2");
        http = new ClusterHttpClient(nodes);
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() ->
                        assertThat(http.send("GET", "n2", "/readyz", "").body()).contains("waiting to be added"));
    }

    @AfterAll
    static void stop() throws Exception {
        nodes.close();
    }

    @ParameterizedTest
    @CsvSource({
        "GET, /discover/payments",
        "GET, /health",
        "GET, /prometheus/sd",
        "GET, /v1/namespaces/default/services/payments/instances",
        "POST, /v1/leases:renew",
        "POST, /heartbeat/us:http://10.0.0.7:8080",
        "PUT, /eureka/apps/PAYMENTS/p1"
    })
    void httpRequestsAreRejectedAsNotReady(String method, String path) throws Exception {
        HttpResponse<String> response = http.send(method, "n2", path, "");

        assertThat(response.statusCode()).isEqualTo(503);
        assertThat(response.body()).contains("NOT_READY", "waiting to be added");
    }

    @Test
    void theNodeIsAlive() throws Exception {
        assertThat(http.status("GET", "n2", "/livez", "")).isEqualTo(200);
    }

    @Test
    void anApiOnItsOwnPortIsUnavailable() throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + CONSUL_PORT + "/v1/catalog/services"))
                .build();

        assertThat(HttpClient.newHttpClient()
                        .send(request, HttpResponse.BodyHandlers.discarding())
                        .statusCode())
                .isEqualTo(503);
    }

    @Test
    void grpcCallsAreUnavailableWithTheReason() {
        assertThatThrownBy(() -> nodes.admin("n2").status(StatusRequest.getDefaultInstance()))
                .hasMessageStartingWith("UNAVAILABLE: NOT_READY: ")
                .hasMessageContaining("waiting to be added");
    }

    @Test
    void dnsQueriesFail() throws Exception {
        byte[] query = "\0\1\1\0\0\1\0\0\0\0\0\0\3web\7service\6consul\0\0\1\0\1".getBytes(StandardCharsets.US_ASCII);
        DatagramPacket response = new DatagramPacket(new byte[512], 512);
        try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            socket.setSoTimeout(Math.toIntExact(TIMEOUT.toMillis()));
            socket.send(new DatagramPacket(query, query.length, InetAddress.getLoopbackAddress(), DNS_PORT));
            socket.receive(response);
        }

        assertThat(response.getData()[3] & 0xf).isEqualTo(SERVFAIL);
    }
}
