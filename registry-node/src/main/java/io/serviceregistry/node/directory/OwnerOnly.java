package io.serviceregistry.node.directory;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps files from other users, where the file system has such rights. Ratis makes its files by the umask, which Java cannot set: the
 * start script and the unit do, and the data directory itself is closed in any case.
 */
final class OwnerOnly {
    private static final Logger LOG = LoggerFactory.getLogger(OwnerOnly.class);
    private static final String FILE = "rw-------";
    private static final String DIRECTORY = "rwx------";

    private OwnerOnly() {}

    /** Of a directory or a file; a device or a pipe stays as it is. */
    static void restrict(Path path) throws IOException {
        if (hasRights(path) && (Files.isDirectory(path) || Files.isRegularFile(path))) {
            Files.setPosixFilePermissions(
                    path, PosixFilePermissions.fromString(Files.isDirectory(path) ? DIRECTORY : FILE));
        }
    }

    /** Of all that is there, without following links. A file of another user is no reason not to start. */
    static void restrictTree(Path tree) {
        try (Stream<Path> paths = Files.walk(tree)) {
            for (Path path : paths.filter(each -> !Files.isSymbolicLink(each)).toList()) {
                restrictIfOwn(path);
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("The rights of {} stay as they are: {}", tree, e.toString());
        }
    }

    /** Writes in place of what the file held. A new one is never open to others, not for a moment. */
    static OutputStream write(Path file) throws IOException {
        if (hasRights(file) && Files.notExists(file, LinkOption.NOFOLLOW_LINKS)) {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(FILE)));
        } else if (Files.isRegularFile(file)) {
            restrictIfOwn(file);
        }
        return Files.newOutputStream(file);
    }

    private static void restrictIfOwn(Path path) {
        try {
            restrict(path);
        } catch (IOException e) {
            LOG.warn("The rights of {} stay as they are: {}", path, e.toString());
        }
    }

    private static boolean hasRights(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }
}
