package io.serviceregistry.cli.command;

import io.serviceregistry.cli.output.ProgressLine;
import io.serviceregistry.client.BackupProgress;

/** Prints the progress of a backup download, and a notice if the download restarts from another node. */
final class SaveProgress implements BackupProgress, AutoCloseable {
    private final Session session;
    private final ProgressLine line;
    private long before;

    SaveProgress(Session session) {
        this.session = session;
        this.line = session.progress();
    }

    @Override
    public void written(String address, long bytes) {
        if (bytes < before && !session.isJson()) {
            session.terminal().notice("Restarting the download from " + address);
        }
        line.bytes(address, bytes);
        before = bytes;
    }

    @Override
    public void close() {
        line.close();
    }
}
