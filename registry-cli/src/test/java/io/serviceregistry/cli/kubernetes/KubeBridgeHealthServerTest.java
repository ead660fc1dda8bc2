package io.serviceregistry.cli.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class KubeBridgeHealthServerTest {
    @Test
    void idleConnectionsDoNotMakeAProbeFail() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        List<Socket> sockets = new ArrayList<>();
        try (var server = new KubeBridgeHealthServer(
                new InetSocketAddress(loopback, 0), new KubeBridgeMonitor(KubeFixtures.SETTINGS, line -> {}))) {
            for (int n = 0; n <= KubeBridgeHealthServer.MAX_CONNECTIONS; n++) {
                sockets.add(new Socket(loopback, server.port()));
                sockets.get(n).setSoTimeout(60_000);
            }
            Socket probe = sockets.get(KubeBridgeHealthServer.MAX_CONNECTIONS);
            probe.getOutputStream().write("GET /healthz HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));

            assertThat(probe.getInputStream().readAllBytes())
                    .asString(StandardCharsets.US_ASCII)
                    .startsWith("HTTP/1.1 200");
            assertThat(sockets.get(0).getInputStream().read()).isEqualTo(-1);
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }
}
