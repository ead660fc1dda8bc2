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

    /** Fsyncs a file or a directory, so that its content or its entries survive a power loss. */
    public static void fsync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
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
