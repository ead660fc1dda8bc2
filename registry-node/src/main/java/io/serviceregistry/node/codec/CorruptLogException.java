package io.serviceregistry.node.codec;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if a log entry or a forwarded command cannot be decoded, because it is corrupt or was written by a newer version. In the log this
 * is a fatal error: a node that skipped an entry would diverge from the others.
 */
public class CorruptLogException extends RuntimeException {
    private static final long serialVersionUID = 1;

    CorruptLogException(String message) {
        this(message, null);
    }

    public CorruptLogException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** Returns an exception with the given location prefixed to the message. */
    CorruptLogException withContext(String where) {
        return new CorruptLogException(where + ": " + getMessage(), this);
    }
}
