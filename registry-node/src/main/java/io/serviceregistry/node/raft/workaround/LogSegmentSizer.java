package io.serviceregistry.node.raft.workaround;

import java.util.function.LongConsumer;

/**
 * Adapts the size limit of log segments to the size of recent entries. Confined to the apply thread.
 *
 * <p>Ratis 3.3.0 limits a segment only by bytes, purges only whole segments, and parses all others at startup. With small entries, one
 * segment can exceed the whole preserved log. A small fixed limit would instead make large entries create files constantly. Only the limit
 * changes here: Ratis still closes a segment itself, when it appends an entry ({@code SegmentedRaftLog.isSegmentFull}).
 */
public final class LogSegmentSizer {
    /** Closing a segment discards up to 1 MiB of preallocated space. That is a sixteenth of what this many fsyncs of one page write. */
    public static final int ENTRIES_PER_SEGMENT = 4_096;

    private static final long MIN_SEGMENT_BYTES = 256 << 10;

    /** The length and the checksum that Ratis stores with a small entry. */
    private static final int FRAMING_BYTES = 5;

    private static final int SAMPLE_ENTRIES = 1_024;

    private final long maxBytes;
    private final LongConsumer setLimit;
    private int entries;
    private long bytes;

    /** @param maxBytes the configured size of a segment, which is never exceeded */
    public LogSegmentSizer(long maxBytes, LongConsumer setLimit) {
        this.maxBytes = maxBytes;
        this.setLimit = setLimit;
    }

    /** Counts an entry. Large entries end a sample early, so that a burst of them raises the limit at once. */
    public void onEntry(int entryBytes) {
        entries++;
        bytes += entryBytes + FRAMING_BYTES;
        if (entries >= SAMPLE_ENTRIES || bytes >= MIN_SEGMENT_BYTES) {
            setLimit.accept(Math.min(maxBytes, Math.max(MIN_SEGMENT_BYTES, bytes * ENTRIES_PER_SEGMENT / entries)));
            entries = 0;
            bytes = 0;
        }
    }
}
