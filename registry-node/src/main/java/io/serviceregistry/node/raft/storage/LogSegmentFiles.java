package io.serviceregistry.node.raft.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.util.SizeInBytes;

/** Lists and reads the segment files of a Ratis log that no server has open. Read-only. */
public final class LogSegmentFiles {
    /** Ratis' file names for log segments. The name of an open segment may have a suffix. */
    private static final Pattern NAME = Pattern.compile("log_(?:inprogress_(\\d+)(?:\\..*)?|(\\d+)-(\\d+))");

    /** A log segment file. {@code last} is the last index according to the file name, or {@code first - 1} if the segment is open. */
    public record Segment(Path file, long first, long last, boolean open) {}

    private LogSegmentFiles() {}

    /** Returns the segments in a directory ordered by first index, or an empty list if the directory does not exist. */
    public static List<Segment> list(Path directory) throws IOException {
        List<Segment> segments = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (var files = Files.newDirectoryStream(directory, "log_*")) {
                for (Path file : files) {
                    Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
                    if (name.matches()) {
                        segments.add(segment(file, name));
                    }
                }
            }
        }
        segments.sort(Comparator.comparingLong(Segment::first));
        return segments;
    }

    private static Segment segment(Path file, Matcher name) throws DamagedLogException {
        if (name.group(1) != null) {
            long first = parseNumber(file, name.group(1));
            return new Segment(file, first, first - 1, true);
        }
        Segment closed = new Segment(file, parseNumber(file, name.group(2)), parseNumber(file, name.group(3)), false);
        if (closed.last() < closed.first()) {
            throw new DamagedLogException(file + " has an invalid name: the last index is below the first");
        }
        return closed;
    }

    /** Parses a term or an index from the file name of a segment or snapshot. */
    static long parseNumber(Path file, String digits) throws DamagedLogException {
        try {
            return Long.parseLong(digits);
        } catch (NumberFormatException e) {
            throw new DamagedLogException(file + " has an invalid name: a number is too large", e);
        }
    }

    /**
     * Returns the segments after the last gap in the log, provided that a snapshot covers all entries before them.
     *
     * @param snapshotIndex the index of the newest snapshot, or -1 if there is none
     * @throws DamagedLogException if the snapshot does not cover a gap
     */
    static List<Segment> withoutPurged(List<Segment> segments, long snapshotIndex) throws DamagedLogException {
        int from = 0;
        for (int i = 1; i < segments.size(); i++) {
            Segment before = segments.get(i - 1);
            Segment next = segments.get(i);
            if (before.open() || next.first() != before.last() + 1) {
                if (next.first() > snapshotIndex + 1) {
                    throw new DamagedLogException(
                            before.file() + " is followed by " + next.file().getFileName() + ": a file is missing");
                }
                from = i;
            }
        }
        return segments.subList(from, segments.size());
    }

    /**
     * Reads a segment to its end, and returns the index of its last entry.
     *
     * @param entries receives each entry in order; may throw {@link UncheckedIOException} to abort
     * @throws DamagedLogException if the segment is damaged or incomplete
     */
    static long read(Segment segment, SizeInBytes largestEntry, Consumer<LogEntryProto> entries)
            throws DamagedLogException {
        long[] next = {segment.first()};
        LogSegmentPath path = LogSegmentPath.matchLogSegment(segment.file());
        if (path == null) {
            return segment.first() - 1; // an empty file, which Ratis has just deleted
        }
        try {
            LogSegment.readSegmentFile(
                    segment.file().toFile(),
                    path.getStartEnd(),
                    largestEntry,
                    CorruptionPolicy.EXCEPTION,
                    null,
                    entry -> {
                        if (entry.getIndex() != next[0]) {
                            throw new IllegalStateException(
                                    "index: " + entry.getIndex() + " (expected: " + next[0] + ')');
                        }
                        next[0]++;
                        entries.accept(entry);
                    });
        } catch (UncheckedIOException e) {
            throw e; // thrown by the consumer, never by Ratis
        } catch (IOException | RuntimeException e) {
            throw new DamagedLogException(
                    segment.file() + " is damaged after entry " + (next[0] - 1) + ": " + e.getMessage(), e);
        }
        long last = next[0] - 1;
        if (!segment.open() && last != segment.last()) {
            throw new DamagedLogException(
                    segment.file() + " ends at " + last + " (expected: " + segment.last() + "): it is damaged");
        }
        return last;
    }
}
