package io.serviceregistry.bench.robustness.storage;

import static io.serviceregistry.bench.robustness.storage.NodeDataFiles.SECTOR_BYTES;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Simulates torn writes at a power cut. A sector counts as unsynced if it differs between the page cache and the disk, so data that was
 * fsynced is never lost, in any file.
 */
public final class TornWriteSimulator {
    private record CachedFile(Path name, Object inode, byte[] content) {}

    private final List<CachedFile> files;

    private TornWriteSimulator(List<CachedFile> files) {
        this.files = files;
    }

    /** Reads from the page cache the files of a killed node that were modified at or after {@code since}. */
    public static TornWriteSimulator read(Path directory, FileTime since) throws IOException {
        List<CachedFile> files = new ArrayList<>();
        for (Path file : new NodeDataFiles(directory).all()) {
            if (Files.getLastModifiedTime(file).compareTo(since) >= 0) {
                files.add(new CachedFile(directory.relativize(file), inode(file), Files.readAllBytes(file)));
            }
        }
        return new TornWriteSimulator(files);
    }

    /**
     * Writes each unsynced sector, with a probability of one half, to the directory recovered from the disk. The other sectors keep their
     * old content, which is zero beyond the old end of a file. A file whose directory entry was not synced stays lost.
     */
    public void tear(Path directory, RandomGenerator random) throws IOException {
        for (CachedFile cached : files) {
            Path file = directory.resolve(cached.name());
            if (Files.exists(file) && inode(file).equals(cached.inode())) {
                tear(file, cached.content(), random);
            }
        }
    }

    private static void tear(Path file, byte[] cached, RandomGenerator random) throws IOException {
        byte[] synced = Files.readAllBytes(file);
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            for (int from = 0; from < cached.length; from += SECTOR_BYTES) {
                int to = Math.min(from + SECTOR_BYTES, cached.length);
                boolean isSynced = to <= synced.length && Arrays.equals(cached, from, to, synced, from, to);
                if (!isSynced && random.nextBoolean()) {
                    out.seek(from);
                    out.write(cached, from, to - from);
                }
            }
            out.getFD().sync(); // otherwise the next power cut would find these sectors unsynced
        }
    }

    private static Object inode(Path file) throws IOException {
        return Files.getAttribute(file, "unix:ino");
    }
}
