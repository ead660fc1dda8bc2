package io.serviceregistry.node.storage.file;

import java.io.IOException;
import java.nio.file.Path;

/** Thrown if a {@link RedundantFile} exists, but has no intact copy. */
public final class DamagedFileException extends IOException {
    DamagedFileException(Path file) {
        super(file + " is damaged, and has no intact second copy");
    }
}
