package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.error.TooManyWaitingReadsException;
import io.serviceregistry.node.api.request.AdmittedRequest;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.common.ChangeTopic;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.TopicWaiters;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Provides views to reads of locks, sessions and keys, which may wait for a change first (long polling). Thread-safe and non-blocking. */
public final class BlockingReader {
    /**
     * What a read waits for.
     *
     * @param isChanged returns true if a state differs from what the caller knows; called once, before the wait
     * @param timeout the maximum duration of the whole read
     * @param cancelled completes if the caller has gone, which ends the wait
     */
    public record Wait(
            ChangeTopic topic, Predicate<CatalogView> isChanged, Duration timeout, CompletionStage<?> cancelled) {}

    private final AuthorizedCatalogReader reads;
    private final ViewPublisher views;
    private final TopicWaiters waiters;
    private final Clock clock;
    private final ScheduledExecutorService timer;
    private final Executor executor;
    private volatile boolean stopping;

    /** Creates a reader whose waits end when {@code admission} stops. Reads that time out continue on {@code executor}. */
    public BlockingReader(
            ConsistentViewProvider consistency,
            AdmissionControl admission,
            ViewPublisher views,
            TopicWaiters waiters,
            Clock clock,
            ScheduledExecutorService timer,
            Executor executor) {
        this.reads = new AuthorizedCatalogReader(consistency, admission);
        this.views = views;
        this.waiters = waiters;
        this.clock = clock;
        this.timer = timer;
        this.executor = executor;
        admission.whenStopping(() -> {
            stopping = true;
            waiters.wakeAll();
        });
    }

    /**
     * Admits a read and returns its view. With a {@code wait}, returns the view after the next change of its topic, or after its timeout.
     * A wait may end early without a change, for example if the node stops or sends its clients away.
     * The caller is authorized before and after it.
     */
    CompletableFuture<AuthorizedReadView> view(
            ApiCaller caller, RequiredPermission need, ReadConsistencyParameters read, @Nullable Wait wait) {
        read.check("read");
        if (read.level() == ReadConsistencyParameters.Level.AT_LEAST) {
            throw new FieldValidationException(
                    "read.consistency", "AT_LEAST", "LINEARIZABLE or LOCAL: locks and keys have their own revisions");
        }
        long startNanos = clock.monotonicNanos();
        AdmittedRequest request = reads.admission().admit(caller, ApiRequestKind.READ, need);
        CompletableFuture<AuthorizedReadView> first = reads.view(request, read);
        if (wait == null) {
            return first;
        }
        // A later view than a linearizable one is linearizable too, so only a LOCAL read, which has an age, is
        // repeated.
        return first.thenCompose(from -> awaitChange(caller, wait, startNanos))
                .thenCompose(view -> read.level() == ReadConsistencyParameters.Level.LOCAL
                        ? reads.view(request, read)
                        : CompletableFuture.completedFuture(AuthorizedReadView.of(view, request)));
    }

    /** Waits as {@link #view} does, but from the state after a write. Returns empty if this node has not applied the write in time. */
    CompletableFuture<Optional<CatalogView>> awaitChangeAfter(
            ApiCaller caller, CommandPosition write, Wait wait, long startNanos) {
        CompletableFuture<CatalogView> applied = views.awaitIndex(write.logIndex());
        // The call retains this future until it ends, so the future must not hold a view of the whole state.
        CompletableFuture<Void> withoutView = applied.thenAccept(view -> {});
        return within(withoutView, wait, startNanos)
                .thenCompose(ended -> applied.cancel(false)
                        ? CompletableFuture.completedFuture(Optional.<CatalogView>empty())
                        : awaitChange(caller, wait, startNanos).thenApply(Optional::of));
    }

    long nowNanos() {
        return clock.monotonicNanos();
    }

    /** Returns this node's current state, which may be stale. */
    CatalogView localView() {
        return views.current();
    }

    private CompletableFuture<CatalogView> awaitChange(ApiCaller caller, Wait wait, long startNanos) {
        CompletableFuture<Void> changed = waiters.await(caller.address(), wait.topic())
                .orElseThrow(() -> new TooManyWaitingReadsException(TopicWaiters.MAX_WAITERS));
        CompletableFuture<Void> ended = within(changed, wait, startNanos);
        caller.reconnect().completeWhenRaised(changed);
        if (stopping || wait.isChanged().test(localView())) {
            changed.complete(null);
        }
        return ended.thenApply(done -> {
            reads.admission().requireNotDiverged();
            return views.current();
        });
    }

    /** Returns a future that completes with {@code event}, or cancels it at the timeout or when the caller has gone. */
    private CompletableFuture<Void> within(CompletableFuture<?> event, Wait wait, long startNanos) {
        if (event.isDone()) {
            return CompletableFuture.completedFuture(null);
        }
        long remainingNanos = wait.timeout().toNanos() - (clock.monotonicNanos() - startNanos);
        Future<?> timeout =
                timer.schedule(() -> executor.execute(() -> event.cancel(false)), remainingNanos, TimeUnit.NANOSECONDS);
        // A call also reports a cancellation after its response, which needs no task.
        var unused = wait.cancelled().thenRun(() -> {
            if (!event.isDone()) {
                executor.execute(() -> event.cancel(false));
            }
        });
        return event.handle((done, failure) -> {
            timeout.cancel(false);
            return null;
        });
    }
}
