package io.serviceregistry.cli.compose;

import java.util.Arrays;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Damages the content of a Raft log segment: a header, then records of length, entry and checksum, then zeros. */
final class LogSegmentCorruptor {
    private static final int HEADER_BYTES = 8;
    private static final int CHECKSUM_BYTES = 4;
    private static final int SECTOR_BYTES = 512;
    private static final int TORN_SECTORS = 5;

    private LogSegmentCorruptor() {}

    /** Appends a record of several sectors, one of which never reached the disk. All complete records stay intact. */
    static byte[] tear(byte[] segment, RandomGenerator random) {
        int start = endOfRecords(segment);
        int length = TORN_SECTORS * SECTOR_BYTES;
        byte[] record = new byte[2 + length + CHECKSUM_BYTES];
        random.nextBytes(record);
        record[0] = (byte) (length | 0x80); // a varint of two bytes
        record[1] = (byte) (length >> 7);
        byte[] torn = Arrays.copyOf(segment, Math.max(segment.length, start + record.length));
        System.arraycopy(record, 0, torn, start, record.length);
        int sector = (start / SECTOR_BYTES + random.nextInt(TORN_SECTORS)) * SECTOR_BYTES;
        Arrays.fill(torn, Math.max(start, sector), sector + SECTOR_BYTES, (byte) 0);
        return torn;
    }

    /** Flips one bit of a record. Returns empty if the segment has no record. */
    static Optional<byte[]> flipBit(byte[] segment, RandomGenerator random) {
        int end = endOfRecords(segment);
        if (end == HEADER_BYTES) {
            return Optional.empty();
        }
        byte[] damaged = segment.clone();
        int offset = random.nextInt(HEADER_BYTES, end);
        damaged[offset] = (byte) (damaged[offset] ^ (1 << random.nextInt(Byte.SIZE)));
        return Optional.of(damaged);
    }

    private static int endOfRecords(byte[] segment) {
        int end = HEADER_BYTES;
        while (end < segment.length && segment[end] != 0) {
            int position = end;
            long length = 0;
            for (int shift = 0; position < segment.length && shift < Integer.SIZE; shift += 7) {
                byte next = segment[position++];
                length |= (long) (next & 0x7f) << shift;
                if (next >= 0) {
                    break;
                }
            }
            if (position + length + CHECKSUM_BYTES > segment.length) {
                break;
            }
            end = (int) (position + length + CHECKSUM_BYTES);
        }
        return end;
    }
}
