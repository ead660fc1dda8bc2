package io.serviceregistry.node.service;

import io.serviceregistry.node.core.command.Position;
import io.serviceregistry.node.core.command.Rejection;

/**
 * Thrown if the state machine rejects a write, which every node does identically. The write was not applied, except that its outcome is
 * unknown for {@link Rejection#REQUEST_TOO_OLD}.
 */
public final class RejectedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Position position;
    private final Rejection reason;
    private final long detail;

    public RejectedException(Position position, Rejection reason, long detail) {
        super(reason.name(), null, false, false);
        this.position = position;
        this.reason = reason;
        this.detail = detail;
    }

    /** Returns the log position of the rejected command. */
    public Position position() {
        return position;
    }

    public Rejection reason() {
        return reason;
    }

    /** Returns a number whose meaning depends on the {@link Rejection}, such as the exceeded limit. */
    public long detail() {
        return detail;
    }
}
