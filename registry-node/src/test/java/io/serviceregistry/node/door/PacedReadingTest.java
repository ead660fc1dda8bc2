package io.serviceregistry.node.door;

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

class PacedReadingTest {
    private final List<ChannelPromise> untaken = new ArrayList<>();
    private int reads;
    private final EmbeddedChannel connection = new EmbeddedChannel(
            new ChannelOutboundHandlerAdapter() {
                @Override
                public void write(ChannelHandlerContext ctx, Object bytes, ChannelPromise taken) {
                    untaken.add(taken);
                }

                @Override
                public void read(ChannelHandlerContext ctx) {
                    reads++;
                }
            },
            new PacedReading());

    @Test
    void whoTakesNoAnswersIsNotReadUntilHeDoes() {
        sendAStep();
        assertThat(connection.config().isAutoRead()).isTrue();
        sendAStep();
        assertThat(connection.config().isAutoRead()).isFalse();
        untaken.forEach(ChannelPromise::trySuccess);
        assertThat(connection.config().isAutoRead()).isTrue();
    }

    /** The TLS handler requests a read after records without application data, even if {@code autoRead} is off. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aHandlerThatAsksForMoreWaitsAsLong(boolean autoRead) {
        connection.config().setAutoRead(autoRead);
        sendAStep();
        sendAStep();
        reads = 0;

        connection.read();
        assertThat(reads).isZero();

        untaken.forEach(ChannelPromise::trySuccess);
        assertThat(reads).isPositive();
        assertThat(connection.config().isAutoRead()).isEqualTo(autoRead);
    }

    @Test
    void readingThatIsSwitchedOnMeanwhileWaitsAndGoesOnAfterwards() {
        sendAStep();
        sendAStep();
        reads = 0;

        connection.config().setAutoRead(true);
        assertThat(reads).isZero();

        untaken.forEach(ChannelPromise::trySuccess);
        assertThat(reads).isPositive();
    }

    private void sendAStep() {
        connection.writeInbound(Unpooled.wrappedBuffer(new byte[32 << 10]));
    }
}
