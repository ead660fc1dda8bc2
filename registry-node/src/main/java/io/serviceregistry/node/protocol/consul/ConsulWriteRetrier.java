package io.serviceregistry.node.protocol.consul;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.serviceregistry.node.api.error.FeatureLevelRequiredException;
import io.serviceregistry.node.api.error.NotFreshEnoughException;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.api.error.TooManyWaitingReadsException;
import io.serviceregistry.node.auth.RateLimitExceededException;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.common.ConditionalWrites;
import io.serviceregistry.node.protocol.consul.catalog.AuthorizedConsulCatalog;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalogCache;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import io.serviceregistry.node.replication.IndeterminateOutcomeException;
import io.serviceregistry.node.replication.NoQuorumException;
import io.serviceregistry.node.replication.NotProposedException;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Runs the writes of the Consul API with optimistic concurrency control: reads the catalog, writes conditionally, and retries on a
 * conflict. All of these writes are idempotent. Thread-safe and non-blocking.
 */
final class ConsulWriteRetrier {
    /** How long a registration is retried while the cluster is unavailable. Exceeds the time to restart all nodes. */
    private static final long RETRY_TIMEOUT_NANOS = Duration.ofMinutes(2).toNanos();

    private static final long PAUSE_MILLIS = 500;

    /** Maximum number of registrations that wait for the cluster to become available. Each keeps its request in memory. */
    private static final int MAX_RETRYING = 1_000;

    private final ConsulCatalogCache catalogs;
    private final Clock clock;
    private final Semaphore retrying = new Semaphore(MAX_RETRYING);

    ConsulWriteRetrier(ConsulCatalogCache catalogs, Clock clock) {
        this.catalogs = catalogs;
        this.clock = clock;
    }

    CompletableFuture<Void> write(ConsulRequest call, Function<AuthorizedConsulCatalog, CompletableFuture<?>> write) {
        return ConditionalWrites.retryOnConflict(() -> catalogs.readForWrite(call.caller())
                .thenCompose(authorized -> write.apply(authorized).thenRun(() -> {})));
    }

    /**
     * Runs a write like {@link #write}, and also retries transient failures for up to two minutes. Spring Cloud Consul 5 ignores a failed
     * registration, and would keep running unregistered.
     */
    CompletableFuture<Void> writeUntilAvailable(
            ConsulRequest call, Function<AuthorizedConsulCatalog, CompletableFuture<?>> write) {
        long deadlineNanos = clock.monotonicNanos() + RETRY_TIMEOUT_NANOS;
        return write(call, write)
                .exceptionallyCompose(failure -> isTransient(failure) && retrying.tryAcquire()
                        ? retryAfterPause(call, write, deadlineNanos).whenComplete((done, last) -> retrying.release())
                        : failedFuture(failure));
    }

    /** Writes the instances one at a time, because a Consul node may have more instances than a write queue can hold. */
    static CompletableFuture<?> sequentially(
            Stream<ConsulInstance> listings, Function<ConsulInstance, CompletableFuture<?>> write) {
        CompletableFuture<?> done = completedFuture(true);
        for (ConsulInstance listing : listings.toList()) {
            done = done.thenCompose(before -> write.apply(listing));
        }
        return done;
    }

    private CompletableFuture<Void> retryAfterPause(
            ConsulRequest call, Function<AuthorizedConsulCatalog, CompletableFuture<?>> write, long deadlineNanos) {
        return call.pause(PAUSE_MILLIS)
                .thenCompose(paused -> write(call, write))
                .exceptionallyCompose(failure -> isTransient(failure) && clock.monotonicNanos() - deadlineNanos < 0
                        ? retryAfterPause(call, write, deadlineNanos)
                        : failedFuture(failure));
    }

    private static boolean isTransient(Throwable failure) {
        Throwable cause = ApiErrors.cause(failure);
        return cause instanceof NoQuorumException
                || cause instanceof NotProposedException
                || cause instanceof IndeterminateOutcomeException
                || cause instanceof NotFreshEnoughException
                || cause instanceof RateLimitExceededException
                || cause instanceof TooManyWaitingReadsException
                || cause instanceof FeatureLevelRequiredException
                || (cause instanceof NotServingException not && not.reason() != NotServingException.Reason.STOPPING);
    }
}
