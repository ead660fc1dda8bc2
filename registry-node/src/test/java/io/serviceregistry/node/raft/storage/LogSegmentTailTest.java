package io.serviceregistry.node.raft.storage;

import static io.serviceregistry.node.raft.storage.LogSegmentTail.SECTOR_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.raft.storage.LogSegmentTail.Kind;
import io.serviceregistry.node.testkit.SeededProperty;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests that a torn write is always recognized, and that a flipped bit is never mistaken for one. */
class LogSegmentTailTest {
    private static final int PADDING = 40_000;

    @Test
    void anyLossOfUnsyncedSectorsIsATornWrite() {
        SeededProperty.check(getClass(), 300, seed -> {
            Random random = new Random(seed);
            int offset = 8 + random.nextInt(2 * SECTOR_BYTES);
            byte[] written =
                    TestRaftLogs.records(0, 1 + random.nextInt(5), index -> text(random, random.nextInt(2_000)));
            byte[] file = Arrays.copyOf(written, written.length + random.nextInt(2) * PADDING);
            for (int from = -(offset % SECTOR_BYTES); from < written.length; from += SECTOR_BYTES) {
                if (random.nextInt(3) == 0) {
                    Arrays.fill(file, Math.max(0, from), Math.min(file.length, from + SECTOR_BYTES), (byte) 0);
                }
            }
            int start = 0;
            while (LogRecordFormat.position(file, start) != null) {
                start += LogRecordFormat.size(file, start);
            }
            byte[] rest = Arrays.copyOfRange(file, start, file.length);

            // If the lost sector held a single set bit, the result equals a flipped bit, and must be treated as one.
            if (!LogRecordFormat.hasOneFlippedBit(rest)) {
                assertThat(LogSegmentTail.of(rest, offset + start).kind()).isNotEqualTo(Kind.DAMAGED);
            }
        });
    }

    @Test
    void aRecordThatRunsPastTheEndOfTheFileIsTorn() {
        byte[] record = TestRaftLogs.records(0, 1, index -> text(new Random(1), 700));

        for (int length = 2; length < record.length; length++) {
            assertThat(LogSegmentTail.of(Arrays.copyOf(record, length), 8).kind())
                    .isEqualTo(Kind.TORN);
        }
    }

    /** The record has zero sectors of its own, and a flip in its length stretches it into the zeros that follow. */
    @Test
    void noFlippedBitIsATornWriteEvenInARecordOfZeros() {
        List<Integer> mistaken = new ArrayList<>();
        byte[] record = TestRaftLogs.records(0, 1, index -> new byte[2 * SECTOR_BYTES]);
        for (int padding : new int[] {0, 4 * SECTOR_BYTES}) {
            for (int bit = 0; bit < 8 * record.length; bit++) {
                byte[] file = Arrays.copyOf(record, record.length + padding);
                file[bit / 8] ^= (byte) (1 << bit % 8);
                if (LogSegmentTail.of(file, 8).kind() != Kind.DAMAGED) {
                    mistaken.add(bit);
                }
            }
        }

        assertThat(mistaken).isEmpty();
    }

    @Test
    void aLengthThatReachesOverAnIntactRecordIsDamage() {
        byte[] file = Arrays.copyOf(TestRaftLogs.records(0, 3, index -> text(new Random(1), 200)), PADDING);
        file[1] = 0x7E;

        LogSegmentTail tail = LogSegmentTail.of(file, 8);

        assertThat(tail.kind()).isEqualTo(Kind.DAMAGED);
        assertThat(tail.finalRecord().getIndex()).isEqualTo(2);
    }

    private static byte[] text(Random random, int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }
}
