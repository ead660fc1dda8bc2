package io.serviceregistry.client.internal.backup;

import java.io.IOException;

/** Thrown if a file is corrupt, truncated or not a registry backup. None of its content can be trusted. */
public final class BackupDamagedException extends IOException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception with a message that describes the damage. */
    public BackupDamagedException(String message) {
        super(message);
    }
}
