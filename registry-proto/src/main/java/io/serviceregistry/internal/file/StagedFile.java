package io.serviceregistry.internal.file;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * A temporary file that replaces its target atomically, so that a reader sees either the old or the new content. {@link #close} deletes it
 * unless it was renamed. It is open only during {@link #write}, because Windows may refuse to rename or delete an open file.
 *
 * <p>Not thread-safe. All methods block on disk I/O.
 */
public final class StagedFile implements AutoCloseable {
    /** Produces the content of a file. It must flush its own buffers, and leave the channel open. */
    public interface Content {
        void writeTo(FileChannel channel) throws IOException;
    }

    private final Path target;
    private final Path temporary;
    private boolean renamed;

    private StagedFile(Path target, Path temporary) {
        this.target = target;
        this.temporary = temporary;
    }

    /** Creates an empty file with a unique name. The name is hidden, so that a pattern such as {@code conf.d/*} does not match it. */
    public static StagedFile create(Path target, FileMode mode) throws IOException {
        Path directory = target.toAbsolutePath().resolveSibling("");
        return new StagedFile(target, Files.createTempFile(directory, ".", ".unfinished", mode.attributesFor(target)));
    }

    /**
     * Creates an empty file with a fixed name, which only its owner can read. Replaces a file that a crash has left, so the name must have
     * only one writer.
     */
    public static StagedFile createNamed(Path target, String temporaryName) throws IOException {
        Path temporary = target.resolveSibling(temporaryName);
        Files.deleteIfExists(temporary);
        return new StagedFile(target, Files.createFile(temporary, FileMode.OWNER_ONLY.attributesFor(target)));
    }

    /** Replaces a file atomically, for content that a power loss may destroy. */
    public static void replaceWithoutFsync(Path target, byte[] content, FileMode mode) throws IOException {
        try (StagedFile staged = create(target, mode)) {
            Files.write(staged.path(), content);
            staged.rename();
        }
    }

    /** Returns the temporary path. */
    public Path path() {
        return temporary;
    }

    /** Writes and fsyncs the content. */
    public void write(byte[] content) throws IOException {
        write(channel -> Channels.newOutputStream(channel).write(content));
    }

    /** Writes and fsyncs the content. */
    public void write(Content content) throws IOException {
        try (FileChannel channel = FileChannel.open(
                temporary, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING, LinkOption.NOFOLLOW_LINKS)) {
            content.writeTo(channel);
            channel.force(true);
        }
    }

    /** Replaces the target. A power loss may bring back the old content. */
    public void rename() throws IOException {
        Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
        renamed = true;
    }

    /** Replaces the target durably. After an exception, it has either its old or its new content. */
    public void commit() throws IOException {
        rename();
        DurableFiles.fsyncParent(target);
    }

    @Override
    public void close() throws IOException {
        if (!renamed) {
            Files.deleteIfExists(temporary);
        }
    }
}
