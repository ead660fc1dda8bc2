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
 * The frame of every write: looks at the catalog, writes on condition of what it saw, and begins again when somebody came between. Each
 * write of this door may be repeated without harm. Thread-safe, never blocks.
 */
final class Attempts {
    /** An instance has 16 checks at most, which its owner may all add at once. */
    private static final int MAX_CONFLICTS = 16;

    private static final Set<Rejection> CONFLICTS = EnumSet.of(
            Rejection.INSTANCE_EXISTS,
            Rejection.INSTANCE_NOT_FOUND,
            Rejection.LEASE_REPLACED,
            Rejection.LEASE_UNKNOWN,
            Rejection.REVISION_MISMATCH,
            Rejection.CHECK_NOT_FOUND,
            Rejection.OVERRIDE_NOT_FOUND);

    /** Longer than a restart of all nodes. */
    private static final long HOLD_NANOS = Duration.ofMinutes(2).toNanos();

    private static final long PAUSE_MILLIS = 500;

    /** Each has its request in memory. */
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

    /** The same, held until the cluster can take it: Spring Cloud Consul 5 ignores a refusal, and runs on unregistered. */
    CompletableFuture<Void> insist(Call call, Function<Seen, CompletableFuture<?>> write) {
        long untilNanos = clock.monotonicNanos() + HOLD_NANOS;
        return write(call, write)
                .exceptionallyCompose(failure -> mayPass(failure) && held.tryAcquire()
                        ? again(call, write, untilNanos).whenComplete((done, last) -> held.release())
                        : failedFuture(failure));
    }

    /** One after the other: a node may have more instances than a lane has room. */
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
