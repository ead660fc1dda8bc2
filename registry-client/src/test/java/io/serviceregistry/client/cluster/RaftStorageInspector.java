package io.serviceregistry.client.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Inspects the Raft log and snapshot files of one node, which may be running. */
final class RaftStorageInspector {
    private static final Pattern SNAPSHOT = Pattern.compile("snapshot\\.(\\d+)_(\\d+)");
    private static final Pattern SEGMENT = Pattern.compile("log_(?:inprogress_)?(\\d+).*");

    private final Path raft;

    RaftStorageInspector(Path dataDirectory) {
        raft = dataDirectory.resolve("raft");
    }

    /** Returns the directory of the Raft group. */
    Path group() {
        return list(raft, "").stream().filter(Files::isDirectory).findFirst().orElse(raft.resolve("none"));
    }

    /** Returns the complete snapshots, newest first. */
    List<Path> snapshots() {
        return list(group().resolve("sm"), "snapshot.").stream()
                .filter(file -> SNAPSHOT.matcher(name(file)).matches())
                .sorted(Comparator.comparingLong(RaftStorageInspector::snapshotIndex)
                        .reversed())
                .toList();
    }

    /** Returns the log index of the newest snapshot, or -1 if there is none. */
    long newestSnapshot() {
        return snapshots().stream()
                .findFirst()
                .map(RaftStorageInspector::snapshotIndex)
                .orElse(-1L);
    }

    /** Returns true while the node is writing a snapshot. */
    boolean isWriting() {
        return list(group().resolve("sm"), "").stream()
                .anyMatch(file -> name(file).endsWith(".unfinished"));
    }

    /** Returns true while the node is receiving a snapshot from another node. */
    boolean isReceiving() {
        return !list(group().resolve("tmp"), "snapshot-").isEmpty();
    }

    /** Returns temporary and partial snapshot files, which would leak disk space if they stayed. */
    List<Path> leftovers() {
        return Stream.of(
                        list(group(), "sm.tmp").stream(),
                        list(group().resolve("tmp"), "").stream(),
                        list(group().resolve("sm"), "").stream()
                                .filter(file -> !SNAPSHOT.matcher(name(file)).matches()))
                .flatMap(files -> files)
                .toList();
    }

    /** Returns the log segment files, oldest first. */
    List<Path> segments() {
        return list(group().resolve("current"), "log_").stream()
                .filter(file -> SEGMENT.matcher(name(file)).matches())
                .sorted(Comparator.comparingLong(RaftStorageInspector::firstIndex))
                .toList();
    }

    /** Returns the index of the first entry that is still in the log. */
    long firstIndex() {
        return segments().stream()
                .findFirst()
                .map(RaftStorageInspector::firstIndex)
                .orElse(0L);
    }

    long logBytes() {
        return segments().stream().mapToLong(RaftStorageInspector::size).sum();
    }

    /** Flips one bit of a file in place. */
    static void flipBit(Path file, long position) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer one = ByteBuffer.allocate(1);
            channel.read(one, position);
            one.put(0, (byte) (one.get(0) ^ 0x10)).rewind();
            channel.write(one, position);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long snapshotIndex(Path file) {
        Matcher name = SNAPSHOT.matcher(name(file));
        return name.matches() ? Long.parseLong(name.group(2)) : -1;
    }

    /** Returns the index of the first entry in a log segment file. */
    static long firstIndex(Path file) {
        Matcher name = SEGMENT.matcher(name(file));
        return name.matches() ? Long.parseLong(name.group(1)) : -1;
    }

    private static long size(Path file) {
        try {
            return Files.size(file);
        } catch (NoSuchFileException e) {
            return 0; // purged concurrently
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String name(Path file) {
        return Optional.ofNullable(file.getFileName()).map(Path::toString).orElse("");
    }

    private static List<Path> list(Path directory, String prefix) {
        // Files.list would fail if the directory is renamed concurrently.
        String[] names = directory.toFile().list((in, name) -> name.startsWith(prefix));
        return names == null
                ? List.of()
                : Stream.of(names).map(directory::resolve).toList();
    }
}
