package io.serviceregistry.client.internal.channel;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Test;

class NodeSocketFactoryTest {
    @Test
    void aTlsHandshakeMayWaitForAMinute() throws Exception {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(true);
        SslHandler tls = new SslHandler(engine);
        EmbeddedChannel socket = NodeSocketFactory.extendHandshakeTimeout(new EmbeddedChannel());
        socket.freezeTime();
        socket.pipeline().addLast(tls); // like gRPC, once the socket is connected

        socket.advanceTimeBy(59, TimeUnit.SECONDS);
        socket.runPendingTasks();
        assertThat(tls.handshakeFuture().isDone()).isFalse();

        socket.advanceTimeBy(2, TimeUnit.SECONDS);
        socket.runPendingTasks();
        assertThat(tls.handshakeFuture().cause()).hasMessageContaining("timed out");
        socket.releaseOutbound();
    }
}
