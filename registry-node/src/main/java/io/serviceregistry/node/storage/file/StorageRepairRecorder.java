package io.serviceregistry.node.storage.file;

import io.serviceregistry.internal.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs and counts repairs of the data directory, and retains the files that they remove in {@code damaged/NUMBER}. Thread-safe. */
public final class StorageRepairRecorder {
    /** Number of repairs whose removed files are retained. One repair can remove a whole log, so a failing disk could otherwise fill up. */
    static final int RETAINED_DIRECTORIES = 5;

    private static final Logger LOG = LoggerFactory.getLogger(StorageRepairRecorder.class);

    public enum Kind {
        /** The tail of the log was only partly written when the power failed. It was never acknowledged. */
        TORN_WRITE,
        /** A log segment or a snapshot was damaged or missing. */
        LOG,
        /** A metadata file was restored from its second copy. */
        METADATA;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final Path damaged;
    private final AtomicLongArray counts = new AtomicLongArray(Kind.values().length);

    public StorageRepairRecorder(Path dataDirectory) {
        this.damaged = dataDirectory.resolve("damaged");
    }

    /** Logs one warning and counts the repair. */
    public void record(Kind kind, String message) {
        counts.incrementAndGet(kind.ordinal());
        LOG.warn("{}", message);
    }

    /** Returns the number of repairs since the process started. */
    public long count(Kind kind) {
        return counts.get(kind.ordinal());
    }

    /** Creates the directory for the files that one repair removes, and deletes the oldest ones. */
    public Path newDirectory() throws IOException {
        Files.createDirectories(damaged);
        List<Path> earlier = directoriesNewestFirst();
        for (Path old : earlier.stream().skip(RETAINED_DIRECTORIES - 1).toList()) {
            DurableFiles.deleteTree(old);
        }
        int next = earlier.isEmpty() ? 1 : number(earlier.get(0)) + 1;
        Path directory = Files.createDirectory(damaged.resolve(Integer.toString(next)));
        DurableFiles.fsync(damaged);
        return directory;
    }

    /** Returns the directory with the files that the last repair removed, or empty if there is none. Modifies no file. */
    public Optional<Path> findNewestDirectory() throws IOException {
        return Files.isDirectory(damaged) ? directoriesNewestFirst().stream().findFirst() : Optional.empty();
    }

    private List<Path> directoriesNewestFirst() throws IOException {
        try (Stream<Path> all = Files.list(damaged)) {
            return all.filter(each -> String.valueOf(each.getFileName()).matches("[0-9]{1,9}"))
                    .sorted(Comparator.comparingInt(StorageRepairRecorder::number)
                            .reversed())
                    .toList();
        }
    }

    private static int number(Path directory) {
        return Integer.parseInt(String.valueOf(directory.getFileName()));
    }
}
