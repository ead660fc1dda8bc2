package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.mirror.HomeMove;
import io.serviceregistry.node.mirror.LinkFailure;
import io.serviceregistry.node.replication.NotProposedException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Runs the checks of links that callers request, bounded in number and duration. Thread-safe and non-blocking. */
public final class RemoteLinkChecker {
    /** Maximum number of concurrent checks. Each opens connections, and any caller may request one while access control is not enforced. */
    static final int MAX_CHECKS = 8;

    private final Function<RemoteCluster, CompletableFuture<Optional<LinkFailure>>> check;
    private final Function<HomeMove, CompletableFuture<Optional<LinkFailure>>> checkMove;
    private final ScheduledExecutorService timer;
    private final Semaphore permits = new Semaphore(MAX_CHECKS);

    /** Creates a checker. {@code check} reads from a remote, and {@code checkMove} from an old home. Both return the reason if they fail. */
    public RemoteLinkChecker(
            Function<RemoteCluster, CompletableFuture<Optional<LinkFailure>>> check,
            Function<HomeMove, CompletableFuture<Optional<LinkFailure>>> checkMove,
            ScheduledExecutorService timer) {
        this.check = check;
        this.checkMove = checkMove;
        this.timer = timer;
    }

    /** Returns the reason why this node cannot read from a remote within the timeout, or empty if it can. */
    CompletableFuture<Optional<LinkFailure>> check(RemoteCluster remote, Duration timeout) {
        return run(check, remote, timeout);
    }

    /** Returns the reason why the old home may still accept a namespace that moves, or empty if it has given up all of them. */
    CompletableFuture<Optional<LinkFailure>> checkMove(HomeMove move, Duration timeout) {
        return run(checkMove, move, timeout);
    }

    private <T> CompletableFuture<Optional<LinkFailure>> run(
            Function<T, CompletableFuture<Optional<LinkFailure>>> test, T subject, Duration timeout) {
        if (!permits.tryAcquire()) {
            return CompletableFuture.failedFuture(new NotProposedException(NotProposedException.Reason.OVERLOADED));
        }
        CompletableFuture<Optional<LinkFailure>> result = CompletableFuture.completedFuture(subject)
                .thenCompose(test)
                .whenComplete((failure, error) -> permits.release())
                .copy(); // completing the copy on timeout does not skip the release
        LinkFailure tooSlow = new LinkFailure(
                LinkFailure.Kind.UNREACHABLE,
                "no response within " + timeout.toMillis()
                        + " ms; check the addresses and the firewall, or use a longer timeout");
        Future<?> deadline =
                timer.schedule(() -> result.complete(Optional.of(tooSlow)), timeout.toNanos(), TimeUnit.NANOSECONDS);
        return result.whenComplete((failure, error) -> deadline.cancel(false));
    }
}
