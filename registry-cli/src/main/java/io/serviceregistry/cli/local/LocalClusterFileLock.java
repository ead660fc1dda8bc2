package io.serviceregistry.cli.local;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/** A file lock that lets only one command at a time start or stop a local cluster's nodes. The OS releases it if the process dies. */
final class LocalClusterFileLock implements AutoCloseable {
    static final String FILE = "cluster.lock";

    private final FileChannel channel;

    private LocalClusterFileLock(FileChannel channel) {
        this.channel = channel;
    }

    /** Acquires the lock, or throws {@link LocalClusterException} if another command holds it. */
    static LocalClusterFileLock acquire(LocalClusterFolder folder) {
        try {
            Files.createDirectories(folder.root());
            FileChannel channel =
                    FileChannel.open(folder.root().resolve(FILE), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            if (tryLock(channel) == null) {
                channel.close();
                throw new LocalClusterException(
                        "another registryctl is starting or stopping nodes in " + folder.root() + "; try again");
            }
            return new LocalClusterFileLock(channel);
        } catch (IOException e) {
            throw new LocalClusterException("cannot write to " + folder.root() + ": " + e.getMessage());
        }
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw new LocalClusterException("cannot unlock: " + e.getMessage());
        }
    }

    private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock();
        } catch (OverlappingFileLockException e) {
            return null; // already held by this process
        }
    }
}
