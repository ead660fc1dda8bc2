package io.serviceregistry.node.codec;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if a snapshot is corrupt, incomplete, from another cluster, or in an unsupported format. No part of it has been used. The node may
 * fall back to another snapshot, and cannot serve without one.
 */
public final class CorruptSnapshotException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public CorruptSnapshotException(String message) {
        this(message, null);
    }

    public CorruptSnapshotException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** Returns an exception with the given location prefixed to the message. */
    public CorruptSnapshotException withContext(String where) {
        return new CorruptSnapshotException(where + ": " + getMessage(), this);
    }
}
