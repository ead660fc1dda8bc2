package io.serviceregistry.node.raft.storage;

import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * Classifies the bytes that follow the last intact record of a log segment file.
 *
 * <p>Ratis preallocates the file with zeros, and acknowledges an entry only after an fsync. After a power loss, each sector of an unsynced
 * write therefore holds either its new content or zeros, in any combination. A bad record is torn if it touches such a zero sector, unless
 * a flipped bit explains it as well.
 *
 * @param finalRecord the intact record at the very end of the bytes; null if there is none
 * @param isOneRecord whether the length of the first, bad record spans all non-zero bytes
 */
record LogSegmentTail(Kind kind, @Nullable TermIndex finalRecord, boolean isOneRecord) {
    /** The smallest unit that a disk writes atomically. */
    static final int SECTOR_BYTES = 512;

    enum Kind {
        /** Only zeros follow the last intact record. */
        EMPTY,
        /** A single bit is set among the zeros, so no record was lost. */
        STRAY_BIT,
        /** A power loss interrupted a write. */
        TORN,
        /** Any other damage. Acknowledged entries may be affected. */
        DAMAGED
    }

    /** @param offset the position of {@code bytes} in the file; 0 if the header is bad */
    static LogSegmentTail of(byte[] bytes, long offset) {
        int used = bytes.length;
        while (used > 0 && bytes[used - 1] == 0) {
            used--;
        }
        if (used == 0) {
            return new LogSegmentTail(Kind.EMPTY, null, false);
        }
        if (Integer.bitCount(bytes[used - 1] & 0xFF) == 1 && isZero(bytes, 0, used - 1)) {
            return new LogSegmentTail(Kind.STRAY_BIT, null, false);
        }
        int finalStart = used - 1;
        while (finalStart >= 0
                && !(endsAt(bytes, finalStart, used) && LogRecordFormat.position(bytes, finalStart) != null)) {
            finalStart--;
        }
        int size = LogRecordFormat.size(bytes, 0);
        // The header is fsynced before any record. A length that reaches over an intact record is itself damaged.
        boolean isTorn = offset > 0
                && size > 0
                && touchesZeroSector(bytes, offset, finalStart < 0 ? size : Math.min(size, finalStart))
                && !LogRecordFormat.hasOneFlippedBit(bytes);
        return new LogSegmentTail(
                isTorn ? Kind.TORN : Kind.DAMAGED,
                finalStart < 0 ? null : LogRecordFormat.position(bytes, finalStart),
                offset > 0 && endsAt(bytes, 0, used));
    }

    /** Returns whether the record at {@code start} ends with the last non-zero byte, allowing for zero bytes at the end of its checksum. */
    private static boolean endsAt(byte[] bytes, int start, int used) {
        int end = start + LogRecordFormat.size(bytes, start);
        return end >= used && end < used + LogRecordFormat.CHECKSUM_BYTES;
    }

    /**
     * Returns whether the record overlaps a sector of zeros. Ignores the part of the first sector that belongs to earlier records. Bytes
     * beyond the end of the file count as zeros.
     */
    private static boolean touchesZeroSector(byte[] bytes, long offset, int length) {
        int from = 0;
        for (int to = SECTOR_BYTES - (int) (offset % SECTOR_BYTES); from < length; to += SECTOR_BYTES) {
            if (isZero(bytes, from, Math.min(to, bytes.length))) {
                return true;
            }
            from = to;
        }
        return length > bytes.length;
    }

    private static boolean isZero(byte[] bytes, int from, int to) {
        for (int i = from; i < to; i++) {
            if (bytes[i] != 0) {
                return false;
            }
        }
        return true;
    }
}
