package io.serviceregistry.node.door;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.junit.jupiter.api.Test;

class MessageBoundsTest {
    @Test
    void wholeMessagesLeaveNothingHoweverTheyAreCut() {
        ByteBuf stream = Unpooled.buffer();
        for (int length : List.of(0, 300, 1)) {
            stream.writeByte(1).writeInt(length).writeZero(length);
        }
        stream.writeByte(0).writeInt(-1).writeZero(2);
        for (int cut = 0; cut <= stream.readableBytes(); cut++) {
            MessageBounds bounds = new MessageBounds();

            assertThat(bounds.unfinishedAfter(stream.slice(0, cut)) == 0)
                    .isEqualTo(List.of(0, 5, 310, 316).contains(cut));
            assertThat(bounds.unfinishedAfter(stream.duplicate().skipBytes(cut)))
                    .isEqualTo(7);
        }
    }
}
