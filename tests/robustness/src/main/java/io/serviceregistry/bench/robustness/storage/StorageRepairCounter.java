package io.serviceregistry.bench.robustness.storage;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Counts the storage repairs that nodes have logged. The metrics count them too, but need the HTTP server, which slows down every restart.
 * Not thread-safe.
 */
public final class StorageRepairCounter {
    /** The kinds of storage repair, each with a substring of its log message. A line counts for the first kind that matches. */
    public enum Kind {
        TORN_WRITE("Truncated a torn write"),
        /** The node has lost log entries, and must not vote until the leader has restored them. */
        LOG_FROM_LEADER("Repairing it from the leader"),
        /** The Raft storage was damaged, but the node's other files still hold every entry. */
        LOG_WITHOUT_LOSS("The Raft storage is damaged"),
        METADATA(" the damaged ");

        private final String warning;

        Kind(String warning) {
            this.warning = warning;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    private final Map<Path, Long> positions = new HashMap<>();
    private final Map<Kind, Integer> totals = new EnumMap<>(Kind.class);

    /** @param logFiles the files to which the output of the nodes is appended */
    public StorageRepairCounter(List<Path> logFiles) {
        logFiles.forEach(file -> positions.put(file, 0L));
        for (Kind kind : Kind.values()) {
            totals.put(kind, 0);
        }
    }

    /** Returns the repairs since the previous call. */
    public Map<Kind, Integer> readNew() {
        Map<Kind, Integer> found = new EnumMap<>(Kind.class);
        positions.replaceAll((file, position) -> position + count(file, position, found));
        found.forEach((kind, times) -> totals.merge(kind, times, Integer::sum));
        return found;
    }

    /** Returns the totals of the repairs that {@link #readNew} has returned so far. */
    public Map<Kind, Integer> totals() {
        return new EnumMap<>(totals);
    }

    /** Counts the repair warnings in the complete lines after a file position, and returns the length of these lines in bytes. */
    private static int count(Path file, long position, Map<Kind, Integer> found) {
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(position);
            String text = new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
            int length = text.lastIndexOf('\n') + 1;
            text.substring(0, length)
                    .lines()
                    .filter(line -> line.contains(" StorageRepairRecorder: "))
                    .flatMap(line -> Stream.of(Kind.values())
                            .filter(kind -> line.contains(kind.warning))
                            .limit(1))
                    .forEach(kind -> found.merge(kind, 1, Integer::sum));
            return length;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
