package io.serviceregistry.node.api.error;

/** Thrown if too many backups are in progress on this node, or if the client stops reading its backup. Has no stack trace. */
public final class BackupRejectedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public BackupRejectedException(String message) {
        super(message, null, false, false);
    }
}
