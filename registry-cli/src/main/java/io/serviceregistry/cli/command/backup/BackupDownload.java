package io.serviceregistry.cli.command.backup;

import io.serviceregistry.cli.command.common.CliSession;
import io.serviceregistry.cli.output.HumanDuration;
import io.serviceregistry.client.BackupDamagedException;
import io.serviceregistry.client.BackupProgress;
import io.serviceregistry.client.BackupSummary;
import io.serviceregistry.client.ErrorDetails;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.Outcome;
import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.UnavailableException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Downloads a backup. A transfer that makes progress has no deadline; a node that sends nothing for {@code --timeout} is replaced by the
 * next one.
 */
final class BackupDownload {
    private final CliSession session;
    private final ReadOptions read;
    private final BackupProgress progress;

    BackupDownload(CliSession session, ReadOptions read, BackupProgress progress) {
        this.session = session;
        this.read = read;
        this.progress = progress;
    }

    /** Downloads the backup into the file, trying each node in turn. Throws the last node's failure if all fail. */
    BackupSummary into(Path file, List<String> addresses) throws IOException {
        if (addresses.isEmpty()) {
            throw new IllegalArgumentException("addresses: none (expected: at least one HOST:PORT)");
        }
        for (String address : addresses.subList(0, addresses.size() - 1)) {
            try {
                return from(address, file);
            } catch (RegistryException e) {
                if (!e.isRetrySafe()) {
                    throw e;
                }
            } catch (BackupDamagedException ignored) {
                // The next node overwrites the file.
            }
        }
        return from(addresses.get(addresses.size() - 1), file);
    }

    private BackupSummary from(String address, Path file) throws IOException {
        Duration timeout = session.options().timeout();
        try (RegistryClient client = session.connect(List.of(address));
                IdleTimer timer = new IdleTimer(timeout, client::close)) {
            try {
                return client.backup(file, read, (node, bytes) -> {
                    timer.restart();
                    progress.written(node, bytes);
                });
            } catch (RegistryException | IllegalStateException e) {
                if (!timer.expired) {
                    throw e;
                }
                throw new UnavailableException(
                        "Backup at " + address + ": no answer within " + HumanDuration.format(timeout),
                        new ErrorDetails(ErrorReason.DEADLINE_PASSED, Outcome.NOT_APPLIED, true, Map.of()),
                        null);
            }
        }
    }

    /** Runs an action when a timeout elapses, unless the timer is restarted or closed first. */
    private static final class IdleTimer implements AutoCloseable {
        private final Duration timeout;
        private final Runnable action;
        private CompletableFuture<Boolean> pending = new CompletableFuture<>();
        private volatile boolean expired;

        IdleTimer(Duration timeout, Runnable action) {
            this.timeout = timeout;
            this.action = action;
            restart();
        }

        void restart() {
            close();
            pending =
                    new CompletableFuture<Boolean>().completeOnTimeout(true, timeout.toMillis(), TimeUnit.MILLISECONDS);
            var unused = pending.thenRunAsync(() -> {
                expired = true;
                action.run();
            });
        }

        @Override
        public void close() {
            pending.cancel(false);
        }
    }
}
