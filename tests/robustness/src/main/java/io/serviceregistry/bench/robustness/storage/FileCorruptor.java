package io.serviceregistry.bench.robustness.storage;

import io.serviceregistry.bench.robustness.storage.RatisSegmentFile.LogRecord;
import io.serviceregistry.testkit.Unchecked;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Corrupts one file of a data directory at a time, and counts the corruptions by file type. Not thread-safe.
 *
 * <p>If log entries above the low-water mark vanish, a node cannot distinguish that from a power loss before their fsync, as with a disk
 * that ignores fsync. Unless the caller allows it, such entries are therefore only hit by bit flips, or together with an entry below the
 * mark.
 */
public final class FileCorruptor {
    private static final int MAX_ATTEMPTS = 10; // a running node renames and deletes files

    private final RandomGenerator random;
    private final SortedMap<String, Integer> counts = new TreeMap<>();

    public FileCorruptor(RandomGenerator random) {
        this.random = random;
    }

    /**
     * Corrupts a random file and returns a description. Half of the calls choose a log segment or a snapshot, the others a metadata file.
     * Within each half, the least often corrupted file type is chosen.
     *
     * @param mayLookTorn whether the corruption may resemble a torn write, which is safe only if a majority without this node has intact
     *     logs
     */
    public String corruptAnyFile(Path directory, boolean mayLookTorn) {
        NodeDataFiles files = new NodeDataFiles(directory);
        for (int attempt = 1; ; attempt++) {
            try {
                Path file = choose(files.all());
                Optional<RatisSegmentFile> segment = RatisSegmentFile.of(file);
                return segment.isPresent()
                        ? corrupt(segment.get(), mayLookTorn ? Long.MAX_VALUE : files.lowWaterMark())
                        : corrupt(file, any(List.of(FileCorruption.values())), Files.size(file));
            } catch (IOException e) {
                if (!(e instanceof NoSuchFileException) || attempt == MAX_ATTEMPTS) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }

    /** Corrupts the Raft log of a stopped node at or before an entry, or at its start if the entry is purged. Returns a description. */
    public String corruptLogBefore(Path directory, long index) {
        NodeDataFiles files = new NodeDataFiles(directory);
        long limit = Math.min(index, Unchecked.get(files::lowWaterMark));
        RatisSegmentFile segment = Unchecked.get(files::segments).stream()
                .reduce((older, newer) -> newer.first() <= limit ? newer : older)
                .orElseThrow(() -> new IllegalStateException(directory + " has no log segment"));
        return Unchecked.get(() -> corrupt(segment, limit));
    }

    /** Returns the number of corruptions per file type. */
    public Map<String, Integer> counts() {
        return Collections.unmodifiableMap(counts);
    }

    private Path choose(List<Path> files) {
        boolean wantsLogData = random.nextBoolean();
        List<Path> half =
                files.stream().filter(file -> isLogData(file) == wantsLogData).toList();
        SortedMap<Integer, List<Path>> byCount = (half.isEmpty() ? files : half)
                .stream()
                        .collect(Collectors.groupingBy(
                                file -> counts.getOrDefault(type(file), 0), TreeMap::new, Collectors.toList()));
        List<Path> candidates = byCount.values().iterator().next();
        String type =
                any(candidates.stream().map(FileCorruptor::type).distinct().toList());
        return any(candidates.stream().filter(file -> type(file).equals(type)).toList());
    }

    /** Corrupts a log segment at or before the start of entry {@code limit}. A bit flip may also hit the body of that entry. */
    private String corrupt(RatisSegmentFile segment, long limit) throws IOException {
        List<LogRecord> records = segment.records();
        Optional<LogRecord> last =
                records.stream().filter(record -> record.index() <= limit).reduce((first, second) -> second);
        if (last.isEmpty()) {
            long used = records.isEmpty()
                    ? Files.size(segment.path())
                    : records.get(records.size() - 1).end();
            return corrupt(segment.path(), FileCorruption.BIT_FLIP, used);
        }
        FileCorruption corruption = any(List.of(FileCorruption.values()));
        LogRecord entry = last.get();
        return corrupt(
                segment.path(), corruption, corruption == FileCorruption.BIT_FLIP ? entry.end() : entry.offset() + 1);
    }

    private String corrupt(Path file, FileCorruption corruption, long bound) throws IOException {
        long offset = random.nextLong(Math.max(1, bound));
        corruption.apply(file, offset, random);
        counts.merge(type(file), 1, Integer::sum);
        return corruption + " of " + file.getFileName()
                + (corruption == FileCorruption.DELETION ? "" : " at byte " + offset);
    }

    private static boolean isLogData(Path file) {
        return type(file).startsWith("log_") || type(file).startsWith("snapshot");
    }

    private static String type(Path file) {
        return String.valueOf(file.getFileName()).replaceAll("\\d+", "N");
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
