package io.serviceregistry.client.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.netty.handler.proxy.HttpProxyHandler;
import io.serviceregistry.node.testkit.RealSocketErrors;
import java.net.ConnectException;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;

class TransportErrorFormatterTest {
    @Test
    void namesAProxyThatRefusesTheConnection() {
        var refusal = new HttpProxyHandler.HttpProxyConnectException("403 Forbidden", null);

        assertThat(TransportErrorFormatter.of(Status.UNAVAILABLE.withCause(refusal)))
                .contains("https.proxyHost", "http.nonProxyHosts", "403 Forbidden");
    }

    @Test
    void describesUnknownHostsAndRefusedConnections() {
        assertThat(of(new UnknownHostException("registry-1"))).isEqualTo("unknown host");
        ConnectException refused = RealSocketErrors.refusedConnection();
        assertThat(of(refused)).isEqualTo(refused.getMessage() + ": nothing is listening at this address");
    }

    private static String of(Exception cause) {
        return TransportErrorFormatter.of(Status.UNAVAILABLE.withCause(new IllegalStateException(cause)));
    }
}
