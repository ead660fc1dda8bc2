package io.serviceregistry.node.consul;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.serviceregistry.node.auth.OverBudgetException;
import io.serviceregistry.node.core.command.Rejection;
import io.serviceregistry.node.door.Failures;
import io.serviceregistry.node.replication.IndeterminateOutcomeException;
import io.serviceregistry.node.replication.NoQuorumException;
import io.serviceregistry.node.replication.NotProposedException;
import io.serviceregistry.node.service.FeatureLevelTooLowException;
import io.serviceregistry.node.service.NotFreshEnoughException;
import io.serviceregistry.node.service.NotServingException;
import io.serviceregistry.node.service.RejectedException;
import io.serviceregistry.node.service.TooManyWaitingException;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Runs the writes of the Consul API with optimistic concurrency control: reads the catalog, writes conditionally, and retries on a
 * conflict. All of these writes are idempotent. Thread-safe and non-blocking.
 */
final class Attempts {
    /** Maximum number of retries after write conflicts. A client may add all 16 checks of an instance concurrently. */
    private static final int MAX_CONFLICTS = 16;

    private static final Set<Rejection> CONFLICTS = EnumSet.of(
            Rejection.INSTANCE_EXISTS,
            Rejection.INSTANCE_NOT_FOUND,
            Rejection.LEASE_REPLACED,
            Rejection.LEASE_UNKNOWN,
            Rejection.REVISION_MISMATCH,
            Rejection.CHECK_NOT_FOUND,
            Rejection.OVERRIDE_NOT_FOUND);

    /** How long a registration is retried while the cluster is unavailable. Exceeds the time to restart all nodes. */
    private static final long HOLD_NANOS = Duration.ofMinutes(2).toNanos();

    private static final long PAUSE_MILLIS = 500;

    /** Maximum number of registrations that wait for the cluster to become available. Each keeps its request in memory. */
    private static final int MAX_HELD = 1_000;

    private final Catalogs catalogs;
    private final Clock clock;
    private final Semaphore held = new Semaphore(MAX_HELD);

    Attempts(Catalogs catalogs, Clock clock) {
        this.catalogs = catalogs;
        this.clock = clock;
    }

    CompletableFuture<Void> write(Call call, Function<Seen, CompletableFuture<?>> write) {
        return attempt(call, write, MAX_CONFLICTS);
    }

    /**
     * Runs a write like {@link #write}, and also retries transient failures for up to two minutes. Spring Cloud Consul 5 ignores a failed
     * registration, and would keep running unregistered.
     */
    CompletableFuture<Void> insist(Call call, Function<Seen, CompletableFuture<?>> write) {
        long untilNanos = clock.monotonicNanos() + HOLD_NANOS;
        return write(call, write)
                .exceptionallyCompose(failure -> mayPass(failure) && held.tryAcquire()
                        ? again(call, write, untilNanos).whenComplete((done, last) -> held.release())
                        : failedFuture(failure));
    }

    /** Writes the instances one at a time, because a Consul node may have more instances than a write queue can hold. */
    static CompletableFuture<?> each(Stream<Listing> listings, Function<Listing, CompletableFuture<?>> write) {
        CompletableFuture<?> done = completedFuture(true);
        for (Listing listing : listings.toList()) {
            done = done.thenCompose(before -> write.apply(listing));
        }
        return done;
    }

    private CompletableFuture<Void> again(Call call, Function<Seen, CompletableFuture<?>> write, long untilNanos) {
        return call.pause(PAUSE_MILLIS)
                .thenCompose(paused -> write(call, write))
                .exceptionallyCompose(failure -> mayPass(failure) && clock.monotonicNanos() - untilNanos < 0
                        ? again(call, write, untilNanos)
                        : failedFuture(failure));
    }

    private CompletableFuture<Void> attempt(Call call, Function<Seen, CompletableFuture<?>> write, int more) {
        return catalogs.readToWrite(call.caller())
                .thenCompose(seen -> write.apply(seen).thenRun(() -> {}))
                .exceptionallyCompose(failure -> more > 0
                                && Failures.cause(failure) instanceof RejectedException rejected
                                && CONFLICTS.contains(rejected.reason())
                        ? attempt(call, write, more - 1)
                        : failedFuture(failure));
    }

    private static boolean mayPass(Throwable failure) {
        Throwable cause = Failures.cause(failure);
        return cause instanceof NoQuorumException
                || cause instanceof NotProposedException
                || cause instanceof IndeterminateOutcomeException
                || cause instanceof NotFreshEnoughException
                || cause instanceof OverBudgetException
                || cause instanceof TooManyWaitingException
                || cause instanceof FeatureLevelTooLowException
                || (cause instanceof NotServingException not && not.reason() != NotServingException.Reason.STOPPING);
    }
}
