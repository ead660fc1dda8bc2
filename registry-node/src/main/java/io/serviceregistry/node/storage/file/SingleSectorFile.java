package io.serviceregistry.node.storage.file;

import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Writes a {@link RedundantFile} in the time of one fsync, instead of the three that a replacement takes. Not thread-safe.
 *
 * <p>Both copies are padded to one disk sector, overwritten in place, and fsynced concurrently. Their names and sizes do not change, and a
 * disk writes a sector atomically, so each copy has its old or its new content after a power failure. The checksum reveals a disk that
 * does not.
 */
public final class SingleSectorFile {
    private static final int SECTOR_BYTES = 512;

    private final Path file;
    private final Path copy;
    private final String comment;
    private final Executor executor;
    private boolean created;

    /** @param executor writes the second copy; must start each task without delay */
    SingleSectorFile(Path file, Path copy, String comment, Executor executor) {
        this.file = file;
        this.copy = copy;
        this.comment = comment;
        this.executor = executor;
    }

    /** Returns when both copies are durable. The first call replaces the files, because their names may not be durable yet. */
    public void write(Properties properties) throws IOException {
        int padding = SECTOR_BYTES - ChecksummedProperties.encode(properties, comment).length;
        String padded = comment + " ".repeat(Math.max(0, padding));
        if (created && padding >= 0 && isOneSector(file) && isOneSector(copy)) {
            overwriteBoth(ChecksummedProperties.encode(properties, padded));
        } else {
            created = false;
            ChecksummedProperties.write(properties, padded, copy, file);
            created = true;
        }
    }

    private static boolean isOneSector(Path path) throws IOException {
        return Files.exists(path) && Files.size(path) == SECTOR_BYTES;
    }

    private void overwriteBoth(byte[] content) throws IOException {
        CompletableFuture<Optional<IOException>> second =
                CompletableFuture.supplyAsync(() -> overwrite(copy, content), executor);
        Optional<IOException> first = overwrite(file, content);
        // Also waits after a failure, so that this write cannot follow a later one.
        Optional<IOException> failure = second.join().or(() -> first);
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    private static Optional<IOException> overwrite(Path path, byte[] content) {
        try (FileChannel channel = FileChannel.open(path, WRITE)) {
            ByteBuffer bytes = ByteBuffer.wrap(content);
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(e);
        }
    }
}
