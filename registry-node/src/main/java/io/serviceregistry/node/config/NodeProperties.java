package io.serviceregistry.node.config;

import io.serviceregistry.node.storage.RedundantFile;
import java.nio.file.Path;

/** The record in a data directory of whom it belongs to. Its keys are those of the configuration. */
public final class NodeProperties {
    private static final String FILE = "node.properties";

    private NodeProperties() {}

    /** Returns the file in a data directory. */
    public static RedundantFile in(Path directory) {
        return new RedundantFile(directory.resolve(FILE), "The owner of this directory. Written once; do not edit.");
    }
}
