package io.serviceregistry.node.codec;

import org.jspecify.annotations.Nullable;

/** Thrown if a command has a type that this version does not support. It was written by a newer version, and is not corrupt. */
public final class UnknownCommandException extends CorruptLogException {
    private static final long serialVersionUID = 1;

    UnknownCommandException(String message) {
        this(message, null);
    }

    private UnknownCommandException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    @Override
    UnknownCommandException withContext(String where) {
        return new UnknownCommandException(where + ": " + getMessage(), this);
    }
}
