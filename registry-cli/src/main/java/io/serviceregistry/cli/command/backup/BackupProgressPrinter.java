package io.serviceregistry.cli.command.backup;

import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.output.ProgressLine;
import io.serviceregistry.client.internal.backup.BackupProgress;

/** Prints the progress of a backup download, and a notice if the download restarts from another node. */
final class BackupProgressPrinter implements BackupProgress, AutoCloseable {
    private final CliInvocationContext session;
    private final ProgressLine line;
    private long previousBytes;

    BackupProgressPrinter(CliInvocationContext session) {
        this.session = session;
        this.line = session.progress();
    }

    @Override
    public void written(String address, long bytes) {
        if (bytes < previousBytes && !session.isJson()) {
            session.terminal().notice("Restarting the download from " + address);
        }
        line.bytes(address, bytes);
        previousBytes = bytes;
    }

    @Override
    public void close() {
        line.close();
    }
}
