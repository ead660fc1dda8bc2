package io.serviceregistry.node.health;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.config.NodeConfigLoader;
import io.serviceregistry.node.net.limits.ReconnectPolicy.BalancerState;
import io.serviceregistry.node.testkit.ManualClock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BalancerProbeTest {
    private final ManualClock clock = new ManualClock();
    private final ServerSocket balancer = new ServerSocket(0, 200, InetAddress.getByName("127.0.0.1"));
    private BalancerProbe probe;

    BalancerProbeTest() throws IOException {
        balancer.setSoTimeout(10_000);
    }

    @AfterEach
    void close() throws IOException {
        probe.close();
        balancer.close();
    }

    @Test
    void aRefusedConnectionIsARejectionThatDoesNotLastUntilTheNextOutage() {
        startProbe(FreePorts.find(1).get(0), false);
        assertThat(firstResult()).isEqualTo(BalancerState.REJECTS);

        clock.advance(Duration.ofSeconds(3));

        assertThat(probe.poll()).isEqualTo(BalancerState.UNKNOWN);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aClosedOrResetConnectionIsARejection(boolean tls, boolean reset) throws IOException {
        startProbe(balancer.getLocalPort(), tls);

        try (Socket connection = acceptRequest()) {
            connection.setSoLinger(reset, 0);
        }

        assertThat(firstResult()).isEqualTo(BalancerState.REJECTS);
    }

    @ParameterizedTest
    @CsvSource({"200, false, SERVES", "503, false, REJECTS", "302, false, REJECTS", "503, true, MAY_SERVE"})
    void theStatusDecidesUnlessTheTlsHandshakeFails(int status, boolean tls, BalancerState state) throws IOException {
        startProbe(balancer.getLocalPort(), tls);

        respond(status);

        assertThat(firstResult()).isEqualTo(state);
    }

    @Test
    void aSilentLoadBalancerMayServe() {
        startProbe(balancer.getLocalPort(), false);

        assertThat(firstResult()).isEqualTo(BalancerState.MAY_SERVE);
    }

    @Test
    void aTimeoutOutweighsTheRejectionByThisNodeItself() throws IOException {
        startProbe(balancer.getLocalPort(), false);
        respond(503);
        assertThat(firstResult()).isEqualTo(BalancerState.REJECTS);

        await().until(probe::poll, BalancerState.MAY_SERVE::equals);
    }

    private void startProbe(int port, boolean tls) {
        String yaml = """
                cluster: {id: test, members: [{id: n1, grpc: "h:1", peer: "h:2", raft: "h:3", http: "h:4"}]}
                node: {id: n1, data-dir: unused/n1, balancer-address: "127.0.0.1:%s"}
                """.formatted(port) + (tls ? "tls: {mode: required, cert: c, key: k, ca: a}" : "");
        probe = new BalancerProbe(NodeConfigLoader.parse(yaml, Map.of()), clock);
        assertThat(probe.poll()).isEqualTo(BalancerState.UNKNOWN);
    }

    private BalancerState firstResult() {
        return await().until(probe::poll, state -> state != BalancerState.UNKNOWN);
    }

    private void respond(int status) throws IOException {
        try (Socket connection = acceptRequest()) {
            String response = "HTTP/1.1 " + status + " Status\r\nContent-Length: 0\r\n\r\n";
            connection.getOutputStream().write(response.getBytes(US_ASCII));
        }
    }

    private Socket acceptRequest() throws IOException {
        Socket connection = balancer.accept();
        assertThat(connection.getInputStream().read(new byte[16_384])).isPositive();
        return connection;
    }
}
