package io.serviceregistry.node.raft;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The Raft files are damaged, and the node cannot repair them safely by itself. The message says what is wrong, and where. */
public final class DamagedLogException extends IOException {
    private static final long serialVersionUID = 1;

    /** The message says what is wrong, and where. */
    DamagedLogException(String message) {
        super(message);
    }

    /** The message says what is wrong, and where. */
    DamagedLogException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
