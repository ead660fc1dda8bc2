package io.serviceregistry.spring.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.http.HttpConnectTimeoutException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.util.ReflectionUtils;

class HttpFailuresTest {
    /** Reactor Netty reports a missing handshake with this exception, whose constructor is not public. */
    private static Throwable nettyHandshakeTimeout() throws ReflectiveOperationException {
        return ReflectionUtils.accessibleConstructor(SslHandshakeTimeoutException.class, String.class)
                .newInstance("handshake timed out after 10000ms");
    }

    /** The kernel accepts connections for a frozen process. Without TLS, a connect timeout must therefore concern another address. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aConnectTimeoutAtAFrozenInstanceIsRepeatableIfItNeedsAHandshake(boolean secure) throws Exception {
        try (var frozen = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            var instance = new DefaultServiceInstance("a", "orders", "127.0.0.1", frozen.getLocalPort(), secure);

            assertThat(HttpFailures.isRepeatable("POST", new HttpConnectTimeoutException("timed out"), instance))
                    .isEqualTo(secure);
            assertThat(HttpFailures.isRepeatable("POST", nettyHandshakeTimeout(), instance))
                    .isEqualTo(secure);
        }
    }
}
