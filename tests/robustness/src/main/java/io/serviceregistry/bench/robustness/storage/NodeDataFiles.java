package io.serviceregistry.bench.robustness.storage;

import io.serviceregistry.proto.log.v1.ExportedEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.zip.CRC32C;

/** The files of one data directory. The node may be running, so a listed file may be gone when it is opened. */
public record NodeDataFiles(Path directory) {
    static final int SECTOR_BYTES = 512;

    /** A copy of the low-water mark is a magic number, a term and an index, followed by their CRC-32C. */
    private static final int MARK_BYTES = 3 * Long.BYTES;

    /** Returns the non-empty files sorted by path, except for the damaged files that a repair has moved aside. */
    List<Path> all() throws IOException {
        List<Path> files = new ArrayList<>();
        Files.walkFileTree(directory, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
                return folder.equals(directory.resolve("damaged"))
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (attributes.isRegularFile() && attributes.size() > 0) {
                    files.add(file);
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                if (failure instanceof NoSuchFileException) {
                    return FileVisitResult.CONTINUE;
                }
                throw failure;
            }
        });
        files.sort(Comparator.naturalOrder());
        return files;
    }

    /** Returns the log segments, oldest first. */
    List<RatisSegmentFile> segments() throws IOException {
        return all().stream()
                .flatMap(file -> RatisSegmentFile.of(file).stream())
                .sorted(Comparator.comparingLong(RatisSegmentFile::first))
                .toList();
    }

    /** Returns the intact entries of all log segments, oldest first. */
    public List<ExportedEntry> logEntries() throws IOException {
        List<ExportedEntry> entries = new ArrayList<>();
        for (RatisSegmentFile segment : segments()) {
            for (RatisSegmentFile.LogRecord record : segment.records()) {
                entries.add(record.decode());
            }
        }
        return entries;
    }

    /** Returns the log index up to which the node would notice a missing entry, or -1 if there is none. */
    long lowWaterMark() throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(directory.resolve("raft.low-water-mark")));
        long index = -1;
        for (int copy = 0; copy + MARK_BYTES + Integer.BYTES <= bytes.capacity(); copy += SECTOR_BYTES) {
            CRC32C checksum = new CRC32C();
            checksum.update(bytes.array(), copy, MARK_BYTES);
            if (bytes.getInt(copy + MARK_BYTES) == (int) checksum.getValue()) {
                index = Math.max(index, bytes.getLong(copy + 2 * Long.BYTES));
            }
        }
        return index;
    }
}
