package io.serviceregistry.node.config;

import io.serviceregistry.node.storage.RedundantFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;

/** The record in a data directory of whom it belongs to. Its keys are those of the configuration. */
public final class NodeProperties {
    private static final String FILE = "node.properties";

    private NodeProperties() {}

    /** Returns the file in a data directory. */
    public static RedundantFile in(Path directory) {
        return new RedundantFile(directory.resolve(FILE), "The owner of this directory. Written once; do not edit.");
    }

    /** Returns the content; empty if the file is missing or unreadable, which the start of the node reports. */
    public static Optional<Properties> find(Path directory) {
        try {
            return in(directory).read();
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
