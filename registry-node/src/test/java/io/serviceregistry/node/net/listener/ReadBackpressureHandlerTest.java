package io.serviceregistry.node.net.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReadBackpressureHandlerTest {
    private final List<ChannelPromise> pendingWrites = new ArrayList<>();
    private int reads;
    private final EmbeddedChannel connection = new EmbeddedChannel(
            new ChannelOutboundHandlerAdapter() {
                @Override
                public void write(ChannelHandlerContext ctx, Object bytes, ChannelPromise promise) {
                    pendingWrites.add(promise);
                }

                @Override
                public void read(ChannelHandlerContext ctx) {
                    reads++;
                }
            },
            new ReadBackpressureHandler());

    @Test
    void pausesReadingUntilTheClientReads() {
        sendOneInterval();
        assertThat(connection.config().isAutoRead()).isTrue();
        sendOneInterval();
        assertThat(connection.config().isAutoRead()).isFalse();
        pendingWrites.forEach(ChannelPromise::trySuccess);
        assertThat(connection.config().isAutoRead()).isTrue();
    }

    /** The TLS handler requests a read after records without application data, even if {@code autoRead} is off. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void suppressesExplicitReadsWhilePaused(boolean autoRead) {
        connection.config().setAutoRead(autoRead);
        sendOneInterval();
        sendOneInterval();
        reads = 0;

        connection.read();
        assertThat(reads).isZero();

        pendingWrites.forEach(ChannelPromise::trySuccess);
        assertThat(reads).isPositive();
        assertThat(connection.config().isAutoRead()).isEqualTo(autoRead);
    }

    @Test
    void enablingAutoReadWhilePausedTakesEffectAfterwards() {
        sendOneInterval();
        sendOneInterval();
        reads = 0;

        connection.config().setAutoRead(true);
        assertThat(reads).isZero();

        pendingWrites.forEach(ChannelPromise::trySuccess);
        assertThat(reads).isPositive();
    }

    private void sendOneInterval() {
        connection.writeInbound(Unpooled.wrappedBuffer(new byte[32 << 10]));
    }
}
