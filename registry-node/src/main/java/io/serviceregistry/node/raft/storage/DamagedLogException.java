package io.serviceregistry.node.raft.storage;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Thrown if the Raft files are damaged and the node cannot safely repair them itself. The message names the file and the problem. */
public final class DamagedLogException extends IOException {
    DamagedLogException(String message) {
        super(message);
    }

    DamagedLogException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
