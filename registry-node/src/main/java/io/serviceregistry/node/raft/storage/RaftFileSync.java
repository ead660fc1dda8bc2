package io.serviceregistry.node.raft.storage;

import io.serviceregistry.internal.file.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageDirectory;

/** Fsyncs files and directories that Ratis writes but does not make durable. All methods block on disk I/O. */
public final class RaftFileSync {
    private static final int BLOCK_BYTES = 1 << 16;

    private RaftFileSync() {}

    /**
     * Makes the files of an earlier run durable, because Ratis assumes that every readable entry is on disk.
     *
     * <p>The data may exist only in the page cache. The process may have been killed before its fsync. After a failed fsync, the kernel may
     * also mark unwritten pages as clean, so that the next fsync succeeds without writing them. The open log segment is therefore rewritten
     * in place. Earlier segments were fsynced when they were closed.
     */
    public static void makeDurable(RaftStorage storage) throws IOException {
        RaftStorageDirectory directory = storage.getStorageDir();
        Path current = directory.getCurrentDir().toPath();
        try (DirectoryStream<Path> openSegments = Files.newDirectoryStream(current, "log_inprogress_*")) {
            for (Path segment : openSegments) {
                rewrite(segment);
            }
        }
        DurableFiles.fsync(current);
        Path root = directory.getRoot().toPath().toAbsolutePath();
        DurableFiles.fsync(root);
        DurableFiles.fsyncParent(root);
    }

    private static void rewrite(Path file) throws IOException {
        ByteBuffer block = ByteBuffer.allocateDirect(BLOCK_BYTES);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            for (long position = 0; channel.read(block.clear(), position) > 0; ) {
                block.flip();
                while (block.hasRemaining()) {
                    position += channel.write(block, position);
                }
            }
            channel.force(true);
        }
    }
}
