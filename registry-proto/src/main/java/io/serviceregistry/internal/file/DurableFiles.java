package io.serviceregistry.internal.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.stream.Stream;

/** File system operations that {@link Files} lacks. All methods block on disk I/O. */
public final class DurableFiles {
    private DurableFiles() {}

    /** Returns whether this is Windows, which can neither fsync a directory nor delete or replace a memory-mapped file. */
    public static boolean isWindows() {
        return System.getProperty("os.name", "").startsWith("Windows");
    }

    /**
     * Fsyncs a file or a directory, so that its content or its entries survive a power loss. Skips a directory on Windows, where Java
     * cannot open one. No failure is ignored on any system.
     */
    public static void fsync(Path path) throws IOException {
        if (isWindows() && Files.isDirectory(path)) {
            return;
        }
        // Windows flushes only a file that is open for writing.
        try (FileChannel channel =
                FileChannel.open(path, isWindows() ? StandardOpenOption.WRITE : StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Fsyncs the directory that contains a file, so that the file's name survives a power loss. */
    public static void fsyncParent(Path file) throws IOException {
        Path directory = file.toAbsolutePath().getParent();
        if (directory != null) {
            fsync(directory);
        }
    }

    /** Deletes a file, or a directory with all its content. Does not follow links, and does not fsync. */
    public static void deleteTree(Path tree) throws IOException {
        try (Stream<Path> files = Files.walk(tree)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        }
    }
}
