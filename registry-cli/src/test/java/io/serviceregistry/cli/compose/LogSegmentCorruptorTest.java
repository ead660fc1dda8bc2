package io.serviceregistry.cli.compose;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LogSegmentCorruptorTest {
    private static final int END = 8 + (1 + 10 + 4) + (2 + 300 + 4);

    private final Random random = new Random(1);

    @Test
    void aTornWriteFollowsTheLastRecordAndLacksASector() {
        for (int size : new int[] {END, 8_192}) {
            byte[] segment = segment(size);
            for (int i = 0; i < 50; i++) {
                byte[] torn = LogSegmentCorruptor.tear(segment, random);
                assertThat(Arrays.mismatch(segment, torn)).isGreaterThanOrEqualTo(END);
                assertThat(Arrays.copyOfRange(torn, END, END + 2_560)).containsSequence(new byte[512 - END]);
            }
        }
    }

    @Test
    void exactlyOneBitOfARecordIsFlipped() {
        byte[] segment = segment(8_192);
        for (int i = 0; i < 50; i++) {
            BitSet changed =
                    BitSet.valueOf(LogSegmentCorruptor.flipBit(segment, random).orElseThrow());
            changed.xor(BitSet.valueOf(segment));
            assertThat(changed.cardinality()).isOne();
            assertThat(changed.nextSetBit(0) / 8).isBetween(8, END - 1);
        }
    }

    @Test
    void aSegmentWithoutRecordsHasNoBitToFlip() {
        assertThat(LogSegmentCorruptor.flipBit(new byte[8_192], random)).isEmpty();
    }

    /** Returns a log segment with a header and two records of 10 and 300 bytes. */
    private static byte[] segment(int size) {
        byte[] segment = new byte[size];
        Arrays.fill(segment, 0, END, (byte) 1);
        segment[8] = 10;
        segment[23] = (byte) 0xac;
        segment[24] = 2;
        return segment;
    }
}
