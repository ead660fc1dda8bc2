package io.serviceregistry.node.net.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.junit.jupiter.api.Test;

class GrpcMessageTrackerTest {
    @Test
    void findsMessageBoundariesWhereverTheStreamIsSplit() {
        ByteBuf stream = Unpooled.buffer();
        for (int length : List.of(0, 300, 1)) {
            stream.writeByte(1).writeInt(length).writeZero(length);
        }
        stream.writeByte(0).writeInt(-1).writeZero(2);
        for (int cut = 0; cut <= stream.readableBytes(); cut++) {
            GrpcMessageTracker bounds = new GrpcMessageTracker();

            assertThat(bounds.partialBytesAfter(stream.slice(0, cut)) == 0)
                    .isEqualTo(List.of(0, 5, 310, 316).contains(cut));
            assertThat(bounds.partialBytesAfter(stream.duplicate().skipBytes(cut)))
                    .isEqualTo(7);
        }
    }
}
