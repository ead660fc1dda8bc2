package io.serviceregistry.node.net.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.pkitesting.X509Bundle;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.NodeTlsFiles;
import io.serviceregistry.node.testkit.TestCertificateAuthority;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsDetectionHandlerTest {
    @Test
    void closesAConnectionBeforeItsClientCertificateExpires(@TempDir Path directory) throws Exception {
        TestCertificateAuthority authority = new TestCertificateAuthority();
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        ManualClock clock = new ManualClock();
        clock.advance(Duration.ofMillis(now.toEpochMilli() - clock.wallMillis()));
        NodeTls tls = NodeTlsFiles.issued(directory, authority, "test", "n1").open(NodeTlsMode.REQUIRED, clock);
        X509Bundle own = authority.issue(
                TestCertificateAuthority.request("spiffe://test/shop").notAfter(now.plusSeconds(3_600)));
        EmbeddedChannel server = new EmbeddedChannel(new TlsDetectionHandler(tls) {
            @Override
            protected void addProtocolHandlers(ChannelHandlerContext ctx, boolean encrypted) {
                ctx.pipeline().addLast(ReloadingSslContext.forClients(tls, "h2").newHandler(ctx.alloc()));
            }
        });
        server.freezeTime();
        EmbeddedChannel client = new EmbeddedChannel(SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .keyManager(own.toKeyManagerFactory())
                .trustManager(authority.root().getCertificate())
                .build()
                .newHandler(server.alloc(), "localhost", 1));
        while (!client.outboundMessages().isEmpty()) {
            transfer(client, server);
            transfer(server, client);
        }

        assertThat(isOpenAfter(server, 3_590)).isTrue();
        assertThat(isOpenAfter(server, 9)).isFalse();
    }

    @Test
    void aGracefulCloseKeepsTheMaximumConnectionAge(@TempDir Path directory) throws Exception {
        NodeTls tls = NodeTlsFiles.issued(directory, new TestCertificateAuthority(), "test", "n1")
                .open(NodeTlsMode.REQUIRED, new ManualClock());
        EmbeddedChannel server = new EmbeddedChannel(new ChannelOutboundHandlerAdapter() {
            @Override
            public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
                // gRPC waits for a watch that never ends.
            }
        });
        server.freezeTime();

        TlsDetectionHandler.closeGracefully(server, tls.connectionAge().minusSeconds(10), tls);

        assertThat(isOpenAfter(server, (int) tls.connectionGrace().toSeconds() + 9))
                .isTrue();
        assertThat(isOpenAfter(server, 2)).isFalse();
    }

    private static void transfer(EmbeddedChannel from, EmbeddedChannel to) {
        for (Object bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
            to.writeInbound(bytes);
        }
    }

    private static boolean isOpenAfter(EmbeddedChannel channel, int seconds) {
        channel.advanceTimeBy(seconds, TimeUnit.SECONDS);
        channel.runPendingTasks();
        return channel.isOpen();
    }
}
