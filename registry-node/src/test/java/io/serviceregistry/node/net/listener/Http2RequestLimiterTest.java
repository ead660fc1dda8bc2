package io.serviceregistry.node.net.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.util.AttributeKey;
import io.serviceregistry.node.net.limits.PortLimits;
import io.serviceregistry.node.net.limits.PortQuotas;
import io.serviceregistry.node.testkit.ManualClock;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class Http2RequestLimiterTest {
    private final List<Boolean> ends = new ArrayList<>();
    private final List<ByteBuf> retained = new ArrayList<>();
    private final Http2ConnectionHandler http2 = new Http2ConnectionHandlerBuilder()
            .frameListener(new Http2FrameAdapter() {
                @Override
                public int onDataRead(ChannelHandlerContext ctx, int stream, ByteBuf data, int padding, boolean end) {
                    ends.add(end);
                    retained.add(data.retain()); // gRPC retains frames too
                    return padding;
                }
            })
            .build();
    private final EmbeddedChannel connection = new EmbeddedChannel(http2);

    @BeforeEach
    void limit() {
        PortQuotas rooms = PortQuotas.of(PortLimits.FOR_NODES, PortLimits.FOR_NODES, new ManualClock());
        connection
                .attr(AttributeKey.valueOf(ConnectionAcceptor.class, "SEAT"))
                .set(rooms.clients().acquire(InetAddress.getLoopbackAddress()).orElseThrow());
        Http2RequestLimiter.install(connection, http2, path -> true);
    }

    @AfterEach
    void close() {
        connection.finishAndReleaseAll();
    }

    @Test
    void forwardsAnEmptyFrameOnlyIfItEndsTheStream() throws Exception {
        assertThat(read(Unpooled.EMPTY_BUFFER, 7, false))
                .as("its padding goes back to the window")
                .isEqualTo(7);
        read(Unpooled.EMPTY_BUFFER, 0, true);

        assertThat(ends).containsExactly(true);
    }

    @Test
    void aRetainedFrameDoesNotPinItsReadBuffer() throws Exception {
        ByteBuf buffer = Unpooled.buffer(4 << 10).writeZero(4 << 10).setByte(9, 42);

        read(buffer.slice(9, 1), 0, false);

        assertThat(buffer.release()).as("the buffer is free").isTrue();
        assertThat(retained).containsExactly(Unpooled.wrappedBuffer(new byte[] {42}));
    }

    private int read(ByteBuf data, int padding, boolean end) throws Http2Exception {
        return http2.decoder().frameListener().onDataRead(connection.pipeline().context(http2), 1, data, padding, end);
    }
}
