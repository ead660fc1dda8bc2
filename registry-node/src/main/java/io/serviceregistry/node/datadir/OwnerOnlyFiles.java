package io.serviceregistry.node.datadir;

import io.serviceregistry.internal.file.FileMode;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restricts file permissions to the owner, on file systems with POSIX permissions. Ratis creates its files according to the umask, which
 * Java cannot set. The start script and the systemd unit set it, and the data directory itself is always restricted.
 */
final class OwnerOnlyFiles {
    private static final Logger LOG = LoggerFactory.getLogger(OwnerOnlyFiles.class);

    private OwnerOnlyFiles() {}

    /** Restricts a directory or a regular file to its owner. Devices and pipes are left unchanged. */
    static void restrict(Path path) throws IOException {
        if (Files.isDirectory(path)) {
            FileMode.OWNER_ONLY_DIRECTORY.applyTo(path);
        } else if (Files.isRegularFile(path)) {
            FileMode.OWNER_ONLY.applyTo(path);
        }
    }

    /** Restricts a tree to its owner, without following links. Only logs failures: a file of another user must not prevent startup. */
    static void restrictTree(Path tree) {
        try (Stream<Path> paths = Files.walk(tree)) {
            for (Path path : paths.filter(each -> !Files.isSymbolicLink(each)).toList()) {
                tryRestrict(path);
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("Failed to restrict the file permissions of {}: {}", tree, e.toString());
        }
    }

    /** Opens a file for overwriting. A new file is created with owner-only permissions, so other users can never read it. */
    static OutputStream newOutputStream(Path file) throws IOException {
        if (Files.notExists(file, LinkOption.NOFOLLOW_LINKS)) {
            Files.createFile(file, FileMode.OWNER_ONLY.attributesFor(file));
        } else if (Files.isRegularFile(file)) {
            tryRestrict(file);
        }
        return Files.newOutputStream(file);
    }

    private static void tryRestrict(Path path) {
        try {
            restrict(path);
        } catch (IOException e) {
            LOG.warn("Failed to restrict the file permissions of {}: {}", path, e.toString());
        }
    }
}
