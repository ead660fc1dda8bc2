package io.serviceregistry.node.config;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Where a node says who changed what.
 *
 * @param file without one the lines go to the node's log, while the registry is closed
 * @param maxBytes at this size the file becomes {@code FILE.1}
 */
public record AuditConfig(Optional<Path> file, long maxBytes) {
    public static final String FILE = "audit.file";

    public AuditConfig {
        Range.checkSize("audit.max-size", maxBytes, "16KB", "1024GB");
    }
}
