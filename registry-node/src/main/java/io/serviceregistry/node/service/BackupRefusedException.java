package io.serviceregistry.node.service;

/** Thrown if too many backups are in progress on this node, or if the client stops reading its backup. Has no stack trace. */
public final class BackupRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public BackupRefusedException(String message) {
        super(message, null, false, false);
    }
}
