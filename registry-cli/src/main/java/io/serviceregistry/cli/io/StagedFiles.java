package io.serviceregistry.cli.io;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Writes a group of files under temporary names and renames them once all are fsynced, so that a full disk cannot leave a key without its
 * certificate. Each rename is atomic. A node that reloads between two renames keeps its current certificate and retries later.
 */
public final class StagedFiles implements AutoCloseable {
    private final Map<Path, Path> temporaryByTarget = new LinkedHashMap<>();

    /** Stages a file that only its owner can read, from the moment it is created. */
    public void addSecret(Path file, byte[] content) throws IOException {
        add(file, content, "rw-------");
    }

    /** Stages a world-readable file, subject to the umask. */
    public void addPublic(Path file, byte[] content) throws IOException {
        add(file, content, "rw-r--r--");
    }

    /** Stages an empty file that only its owner can read, and returns its temporary path for the caller to fill. */
    public Path stage(Path file) throws IOException {
        return stage(file, "rw-------");
    }

    /** Renames the staged files to their final names, in the order in which they were added. */
    public void commit() throws IOException {
        for (Map.Entry<Path, Path> file : temporaryByTarget.entrySet()) {
            Files.move(file.getValue(), file.getKey(), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    @Override
    public void close() throws IOException {
        for (Path temporary : temporaryByTarget.values()) {
            Files.deleteIfExists(temporary);
        }
    }

    private void add(Path file, byte[] content, String permissions) throws IOException {
        Path folder = Objects.requireNonNull(file.toAbsolutePath().getParent());
        if (!Files.isDirectory(folder)) {
            Files.createDirectory(folder);
        }
        Path temporary = stage(file, permissions);
        Files.write(temporary, content, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
        if (Files.exists(file) && !Files.getOwner(file).equals(Files.getOwner(temporary))) {
            Files.setOwner(temporary, Files.getOwner(file)); // root may renew the files of the node's user
        }
    }

    private Path stage(Path file, String permissions) throws IOException {
        Path temporary = Files.createTempFile(
                file.toAbsolutePath().getParent(),
                file.getFileName() + ".",
                ".unfinished",
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions)));
        temporaryByTarget.put(file, temporary);
        return temporary;
    }
}
