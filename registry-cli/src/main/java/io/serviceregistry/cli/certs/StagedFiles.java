package io.serviceregistry.cli.certs;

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
 * Files that get their names once all are on the disk: a full disk leaves no key without its certificate. Each is replaced at once; a
 * node that looks between two of them keeps what it has, and looks again.
 */
public final class StagedFiles implements AutoCloseable {
    private final Map<Path, Path> unfinishedByName = new LinkedHashMap<>();

    /** One that only its owner may read, from its creation on. */
    public void addSecret(Path file, byte[] content) throws IOException {
        add(file, content, "rw-------");
    }

    /** One that anybody may read, as far as the umask allows. */
    void addPublic(Path file, byte[] content) throws IOException {
        add(file, content, "rw-r--r--");
    }

    /** Gives them their names, in the order in which they were added. */
    public void commit() throws IOException {
        for (Map.Entry<Path, Path> file : unfinishedByName.entrySet()) {
            Files.move(file.getValue(), file.getKey(), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    @Override
    public void close() throws IOException {
        for (Path unfinished : unfinishedByName.values()) {
            Files.deleteIfExists(unfinished);
        }
    }

    private void add(Path file, byte[] content, String permissions) throws IOException {
        Path folder = Objects.requireNonNull(file.toAbsolutePath().getParent());
        if (!Files.isDirectory(folder)) {
            Files.createDirectory(folder);
        }
        Path unfinished = Files.createTempFile(
                folder,
                file.getFileName() + ".",
                ".unfinished",
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions)));
        unfinishedByName.put(file, unfinished);
        Files.write(unfinished, content, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
        if (Files.exists(file) && !Files.getOwner(file).equals(Files.getOwner(unfinished))) {
            Files.setOwner(unfinished, Files.getOwner(file)); // root renews what the node's user reads
        }
    }
}
