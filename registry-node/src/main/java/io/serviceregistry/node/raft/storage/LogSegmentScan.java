package io.serviceregistry.node.raft.storage;

import io.serviceregistry.node.raft.storage.LogSegmentFiles.Segment;
import java.io.BufferedInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * The result of checking a log segment file. The file consists of a header, {@linkplain LogRecordFormat records}, and preallocated zeros.
 *
 * @param intactBytes the length of the header and the intact records that follow it
 * @param last the last of these records; null if there is none
 * @param tail the rest of the file
 */
record LogSegmentScan(
        Segment segment, long intactBytes, @Nullable TermIndex last, LogSegmentTail tail) {
    private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
    private static final int BUFFER_BYTES = 1 << 16;

    /** Scans the whole segment file without modifying it. */
    static LogSegmentScan of(Segment segment) throws IOException {
        long intactBytes = 0;
        TermIndex last = null;
        try (InputStream in = open(segment)) {
            if (Arrays.equals(in.readNBytes(HEADER.length), HEADER)) {
                intactBytes = HEADER.length;
                for (long index = segment.first(); segment.open() || index <= segment.last(); index++) {
                    byte[] record = readRecord(in);
                    TermIndex position = LogRecordFormat.position(record, 0);
                    if (position == null || position.getIndex() != index) {
                        break;
                    }
                    intactBytes += record.length;
                    last = position;
                }
            }
        }
        try (InputStream in = open(segment)) {
            in.skipNBytes(intactBytes);
            return new LogSegmentScan(segment, intactBytes, last, LogSegmentTail.of(in.readAllBytes(), intactBytes));
        }
    }

    private static InputStream open(Segment segment) throws IOException {
        return new BufferedInputStream(new FileInputStream(segment.file().toFile()), BUFFER_BYTES);
    }

    private static byte[] readRecord(InputStream in) throws IOException {
        in.mark(LogRecordFormat.MAX_LENGTH_BYTES);
        int size = LogRecordFormat.size(in.readNBytes(LogRecordFormat.MAX_LENGTH_BYTES), 0);
        in.reset();
        return in.readNBytes(Math.max(0, size));
    }

    /** Returns the index of the last intact entry, or the index before the segment if there is none. */
    long lastIndex() {
        return last == null ? segment.first() - 1 : last.getIndex();
    }

    /** Returns whether a log with an entry at the given position cannot contain this segment. Ratis starts a segment for each term. */
    boolean conflictsWith(TermIndex position) {
        if (last == null || last.getIndex() < position.getIndex()) {
            return false;
        }
        return segment.first() <= position.getIndex()
                ? last.getTerm() != position.getTerm()
                : last.getTerm() < position.getTerm();
    }

    /** Returns whether Ratis can use the file as it is. */
    boolean isIntact() {
        return tail.kind() == LogSegmentTail.Kind.EMPTY && (segment.open() || lastIndex() == segment.last());
    }

    /**
     * Returns an upper bound of the position of the file's last entry before any damage, or null if it is unknown.
     *
     * @param term the node's current term, which no entry exceeds
     */
    @Nullable
    TermIndex formerEnd(long term) {
        TermIndex lastInFile = tail.kind() == LogSegmentTail.Kind.DAMAGED ? tail.finalRecord() : last;
        if (!segment.open()) {
            return lastInFile != null && lastInFile.getIndex() == segment.last()
                    ? lastInFile
                    : TermIndex.valueOf(term, segment.last());
        }
        if (tail.kind() != LogSegmentTail.Kind.DAMAGED) {
            return lastInFile == null ? TermIndex.valueOf(term, lastIndex()) : lastInFile;
        }
        if (lastInFile != null && lastInFile.getIndex() > lastIndex()) {
            return lastInFile;
        }
        return tail.isOneRecord() ? TermIndex.valueOf(term, lastIndex() + 1) : null;
    }
}
