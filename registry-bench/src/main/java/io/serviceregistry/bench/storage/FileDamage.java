package io.serviceregistry.bench.storage;

import io.serviceregistry.bench.storage.SegmentFile.LogRecord;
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
public final class FileDamage {
    private static final int MAX_ATTEMPTS = 10; // a running node renames and deletes files

    private final RandomGenerator random;
    private final SortedMap<String, Integer> counts = new TreeMap<>();

    public FileDamage(RandomGenerator random) {
        this.random = random;
    }

    /**
     * Corrupts a random file and returns a description. Half of the calls choose a log segment or a snapshot, the others a metadata file.
     * Within each half, the least often corrupted file type is chosen.
     *
     * @param mayLookTorn whether the corruption may resemble a torn write, which is safe only if a majority without this node has intact
     *     logs
     */
    public String anyFile(Path directory, boolean mayLookTorn) {
        DataFiles files = new DataFiles(directory);
        for (int attempt = 1; ; attempt++) {
            try {
                Path file = choose(files.all());
                Optional<SegmentFile> segment = SegmentFile.of(file);
                return segment.isPresent()
                        ? damage(segment.get(), mayLookTorn ? Long.MAX_VALUE : files.lowWaterMark())
                        : damage(file, any(List.of(Corruption.values())), Files.size(file));
            } catch (IOException e) {
                if (!(e instanceof NoSuchFileException) || attempt == MAX_ATTEMPTS) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }

    /** Corrupts the Raft log of a stopped node at or before an entry, or at its start if the entry is purged. Returns a description. */
    public String logBefore(Path directory, long index) {
        DataFiles files = new DataFiles(directory);
        try {
            long limit = Math.min(index, files.lowWaterMark());
            SegmentFile segment = files.segments().stream()
                    .reduce((older, newer) -> newer.first() <= limit ? newer : older)
                    .orElseThrow(() -> new IllegalStateException(directory + " has no log segment"));
            return damage(segment, limit);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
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
        String type = any(candidates.stream().map(FileDamage::type).distinct().toList());
        return any(candidates.stream().filter(file -> type(file).equals(type)).toList());
    }

    /** Corrupts a log segment at or before the start of entry {@code limit}. A bit flip may also hit the body of that entry. */
    private String damage(SegmentFile segment, long limit) throws IOException {
        List<LogRecord> records = segment.records();
        Optional<LogRecord> last =
                records.stream().filter(record -> record.index() <= limit).reduce((first, second) -> second);
        if (last.isEmpty()) {
            long used = records.isEmpty()
                    ? Files.size(segment.path())
                    : records.get(records.size() - 1).end();
            return damage(segment.path(), Corruption.BIT_FLIP, used);
        }
        Corruption corruption = any(List.of(Corruption.values()));
        return damage(
                segment.path(),
                corruption,
                corruption == Corruption.BIT_FLIP
                        ? last.get().end()
                        : last.get().offset() + 1);
    }

    private String damage(Path file, Corruption corruption, long bound) throws IOException {
        long offset = random.nextLong(Math.max(1, bound));
        corruption.apply(file, offset, random);
        counts.merge(type(file), 1, Integer::sum);
        return corruption + " of " + file.getFileName()
                + (corruption == Corruption.DELETION ? "" : " at byte " + offset);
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
