package io.serviceregistry.internal.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/** POSIX permissions. They have no effect on a file system without them, where a file inherits the access rules of its directory. */
public enum FileMode {
    OWNER_ONLY("rw-------"),
    OWNER_ONLY_DIRECTORY("rwx------"),
    WORLD_READABLE("rw-r--r--"),
    /** For new files whose permissions only the umask restricts. */
    DEFAULT("rw-rw-rw-");

    private final String mode;

    FileMode(String mode) {
        this.mode = mode;
    }

    /** Returns the attributes that create {@code path} with this mode, subject to the umask. */
    public FileAttribute<?>[] attributesFor(Path path) {
        return isSupported(path)
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))}
                : new FileAttribute<?>[0];
    }

    /** Sets the permissions of an existing file. */
    public void applyTo(Path path) throws IOException {
        if (isSupported(path)) {
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
        }
    }

    /** Gives a file the permissions of another one. */
    public static void copy(Path from, Path to) throws IOException {
        if (isSupported(to)) {
            Files.setPosixFilePermissions(to, Files.getPosixFilePermissions(from));
        }
    }

    private static boolean isSupported(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }
}
