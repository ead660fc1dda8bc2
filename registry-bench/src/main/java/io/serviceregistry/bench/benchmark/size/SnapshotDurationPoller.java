package io.serviceregistry.bench.benchmark.size;

import io.serviceregistry.testkit.Polling;
import io.serviceregistry.testkit.Unchecked;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Times a node's snapshots from outside the process by polling its data directory. */
record SnapshotDurationPoller(Path dataDirectory) {
    /** The start time, end time and file size of a completed snapshot. */
    record Snapshot(long startNanos, long endNanos, long bytes) {
        double seconds() {
            return (endNanos - startNanos) / 1e9;
        }
    }

    /** Blocks until a new snapshot has been started and completed, and returns its times and size. */
    Snapshot awaitNext() {
        await(() -> !isWriting());
        await(this::isWriting);
        long start = System.nanoTime();
        await(() -> !isWriting());
        long end = System.nanoTime();
        return new Snapshot(start, end, newestBytes());
    }

    private boolean isWriting() {
        return files().stream().anyMatch(file -> name(file).endsWith(".unfinished"));
    }

    private long newestBytes() {
        return files().stream()
                .filter(file -> name(file).matches("snapshot\\.\\d+_\\d+"))
                .max(Comparator.comparingLong(SnapshotDurationPoller::index))
                .map(file -> Unchecked.get(() -> Files.size(file)))
                .orElseThrow(() -> new IllegalStateException("no snapshot in " + dataDirectory));
    }

    private static long index(Path snapshot) {
        return Long.parseLong(name(snapshot).substring(name(snapshot).indexOf('_') + 1));
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }

    private List<Path> files() {
        return list(dataDirectory.resolve("raft")).stream()
                .flatMap(group -> list(group.resolve("sm")).stream())
                .toList();
    }

    private static List<Path> list(Path folder) {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.toList();
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void await(BooleanSupplier condition) {
        Polling.await("a snapshot", Duration.ofMinutes(5), Duration.ofMillis(2), condition);
    }
}
