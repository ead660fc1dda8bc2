package io.serviceregistry.node.protocol.consul.kv;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.serviceregistry.node.api.error.CommandRejectedException;
import io.serviceregistry.node.api.operation.KeyValueOperations;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.kv.KeyOperation;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import io.serviceregistry.node.replication.NotProposedException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * Writes keys, and briefly delays a write that exceeds the rate limit before it reports status 429. Consul's tools do not retry, so {@code
 * consul kv import}, which writes one key after another, would otherwise stop halfway. Thread-safe and non-blocking.
 */
final class PacedKeyWriter {
    private static final int MAX_RETRIES = 4;
    private static final long PAUSE_MILLIS = 25;

    /** Maximum number of delayed writes. Each keeps its values in memory. */
    private static final int MAX_DELAYED = 8;

    private final KeyValueOperations keys;
    private final Semaphore delayed = new Semaphore(MAX_DELAYED);

    PacedKeyWriter(KeyValueOperations keys) {
        this.keys = keys;
    }

    /** Applies a transaction, and returns the revision of the store after it. */
    CompletableFuture<Long> write(ConsulRequest call, String namespace, List<KeyOperation> operations) {
        Supplier<CompletableFuture<Long>> attempt = () -> keys.transact(call.caller(), null, namespace, operations)
                .thenApply(KeyValueOperations.Written::revision);
        return attempt.get()
                .exceptionallyCompose(failure -> isRateLimited(failure) && delayed.tryAcquire()
                        ? retry(call, attempt, MAX_RETRIES).whenComplete((revision, last) -> delayed.release())
                        : failedFuture(failure));
    }

    /** Returns the rejection if the state machine rejected a write for the given reason. */
    static Optional<CommandRejectedException> findRejection(Throwable failure, RejectionReason reason) {
        return ApiErrors.cause(failure) instanceof CommandRejectedException rejected && rejected.reason() == reason
                ? Optional.of(rejected)
                : Optional.empty();
    }

    private static CompletableFuture<Long> retry(
            ConsulRequest call, Supplier<CompletableFuture<Long>> attempt, int retries) {
        return completedFuture(PAUSE_MILLIS)
                .thenCompose(call::pause)
                .thenCompose(paused -> attempt.get())
                .exceptionallyCompose(failure -> retries > 1 && isRateLimited(failure)
                        ? retry(call, attempt, retries - 1)
                        : failedFuture(failure));
    }

    private static boolean isRateLimited(Throwable failure) {
        return ApiErrors.cause(failure) instanceof NotProposedException not
                && not.reason() == NotProposedException.Reason.KEY_WRITE_RATE_LIMIT;
    }
}
