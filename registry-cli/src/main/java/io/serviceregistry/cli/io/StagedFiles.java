package io.serviceregistry.cli.io;

import io.serviceregistry.internal.file.FileMode;
import io.serviceregistry.internal.file.StagedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Writes a group of files under temporary names and renames them once all are fsynced, so that a full disk cannot leave a key without its
 * certificate. Each rename is atomic. A node that reloads between two renames keeps its current certificate and retries later.
 */
public final class StagedFiles implements AutoCloseable {
    private final List<StagedFile> staged = new ArrayList<>();

    /** Stages a file that only its owner can read, from the moment it is created. */
    public void addSecret(Path file, byte[] content) throws IOException {
        add(file, content, FileMode.OWNER_ONLY);
    }

    /** Stages a world-readable file, subject to the umask. */
    public void addPublic(Path file, byte[] content) throws IOException {
        add(file, content, FileMode.WORLD_READABLE);
    }

    /** Renames the staged files to their final names, in the order in which they were added. */
    public void commit() throws IOException {
        for (StagedFile file : staged) {
            file.rename();
        }
    }

    @Override
    public void close() throws IOException {
        for (StagedFile file : staged) {
            file.close();
        }
    }

    private void add(Path file, byte[] content, FileMode mode) throws IOException {
        Path folder = Objects.requireNonNull(file.toAbsolutePath().getParent());
        if (!Files.isDirectory(folder)) {
            Files.createDirectory(folder);
        }
        StagedFile temporary = StagedFile.create(file, mode);
        staged.add(temporary);
        temporary.write(content);
        if (Files.exists(file) && !Files.getOwner(file).equals(Files.getOwner(temporary.path()))) {
            Files.setOwner(temporary.path(), Files.getOwner(file)); // root may renew the files of the node's user
        }
    }
}
