package io.serviceregistry.bench.benchmark.size;

import io.serviceregistry.testkit.Polling;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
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
        return files().anyMatch(file -> file.getName().endsWith(".unfinished"));
    }

    private long newestBytes() {
        return files().filter(file -> file.getName().matches("snapshot\\.\\d+_\\d+"))
                .max(Comparator.comparingLong(SnapshotDurationPoller::index))
                .map(File::length)
                .orElseThrow(() -> new IllegalStateException("no snapshot in " + dataDirectory));
    }

    private static long index(File snapshot) {
        return Long.parseLong(snapshot.getName().substring(snapshot.getName().indexOf('_') + 1));
    }

    private Stream<File> files() {
        return list(dataDirectory.resolve("raft").toFile()).flatMap(group -> list(new File(group, "sm")));
    }

    private static Stream<File> list(File folder) {
        return Stream.ofNullable(folder.listFiles()).flatMap(Stream::of);
    }

    private static void await(BooleanSupplier condition) {
        Polling.await("a snapshot", Duration.ofMinutes(5), Duration.ofMillis(2), condition);
    }
}
