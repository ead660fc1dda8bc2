package io.serviceregistry.node.config.cluster;

import io.serviceregistry.node.storage.file.RedundantFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;

/** The file {@code node.properties}, which records the cluster id and node id of a data directory under their configuration keys. */
public final class NodeIdentityFile {
    private static final String FILE = "node.properties";

    private NodeIdentityFile() {}

    public static RedundantFile in(Path directory) {
        return new RedundantFile(directory.resolve(FILE), "The owner of this directory. Written once; do not edit.");
    }

    /** Returns the stored ids, or empty if the file is missing or unreadable. Such an error is reported later during startup. */
    public static Optional<Properties> find(Path directory) {
        try {
            return in(directory).read();
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
