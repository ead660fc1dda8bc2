package io.serviceregistry.client.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.client.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EndpointProbeTest {
    /** The kernel accepts connections for a frozen process, but only a plaintext request can then be sent. */
    @ParameterizedTest
    @CsvSource({"http, true", "https, false"})
    void aFrozenInstanceIsUnreachableIfItNeedsAHandshake(String scheme, boolean reachable) throws IOException {
        try (var frozen = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            Endpoint endpoint = Endpoint.of(scheme + "://127.0.0.1:" + frozen.getLocalPort());

            assertThat(EndpointProbe.acceptsConnections(endpoint)).isEqualTo(reachable);
        }
    }
}
