package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.cluster.ViewFreshness;
import io.serviceregistry.node.api.error.NotFreshEnoughException;
import io.serviceregistry.node.api.error.TooManyWaitingReadsException;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.request.ReadConsistencyParameters.Level;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.replication.read.ReadBarrier;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/** Provides a catalog view that meets the consistency level of a read. Thread-safe and non-blocking. */
public final class ConsistentViewProvider {
    /** Maximum number of waiting reads: a few seconds' worth at the highest measured rates. Each uses about a kilobyte. */
    static final int MAX_WAITING = 100_000;

    private final ReadBarrier barrier;
    private final ViewPublisher views;
    private final ViewFreshness freshness;
    private final ScheduledExecutorService timer;
    private final AtomicInteger waiting = new AtomicInteger();
    private final Map<Level, LongAdder> reads = new EnumMap<>(Level.class);

    public ConsistentViewProvider(
            ReadBarrier barrier, ViewPublisher views, ViewFreshness freshness, ScheduledExecutorService timer) {
        this.barrier = barrier;
        this.views = views;
        this.freshness = freshness;
        this.timer = timer;
        for (Level level : Level.values()) {
            reads.put(level, new LongAdder());
        }
    }

    /** Returns the number of reads started at a consistency level. */
    public long reads(Level level) {
        return counter(level).sum();
    }

    /** Returns the number of reads that are waiting for a sufficiently fresh view. */
    public int waiting() {
        return waiting.get();
    }

    private LongAdder counter(Level level) {
        return Objects.requireNonNull(reads.get(level));
    }

    /**
     * Returns the view for a read that has just arrived, without permissions. API operations use {@link AuthorizedCatalogReader} instead.
     *
     * @return a future that may fail with {@code NoQuorumException} or {@link NotFreshEnoughException}
     */
    CompletableFuture<AuthorizedReadView> view(ReadConsistencyParameters options, Duration timeout) {
        counter(options.level()).increment();
        return switch (options.level()) {
            case LINEARIZABLE -> limitWaiting(barrier.await(timeout));
            case AT_LEAST -> atLeast(views, options.minRevision(), timeout);
            case LOCAL -> local(options.maxAgeMillis());
        };
    }

    /** Returns this node's current view and an upper bound on its age. */
    public AuthorizedReadView now() {
        // Reads the age first: if a view is published in between, the response is fresher than reported, never staler.
        OptionalLong ageMillis = freshness.ageMillis();
        return new AuthorizedReadView(views.current(), ageMillis, Permissions.NONE);
    }

    private CompletableFuture<AuthorizedReadView> local(long maxAgeMillis) {
        AuthorizedReadView view = now();
        return findTooOld(view, maxAgeMillis)
                .map(CompletableFuture::<AuthorizedReadView>failedFuture)
                .orElseGet(() -> CompletableFuture.completedFuture(view));
    }

    /** Returns the error for a view that may be older than the given age, of which 0 means no limit. */
    public static Optional<NotFreshEnoughException> findTooOld(AuthorizedReadView view, long maxAgeMillis) {
        OptionalLong ageMillis = view.isAgeUnknown() ? OptionalLong.empty() : view.ageMillis();
        if (maxAgeMillis != 0 && (ageMillis.isEmpty() || ageMillis.getAsLong() > maxAgeMillis)) {
            String age = ageMillis.isEmpty() ? "unknown" : ageMillis.getAsLong() + " ms";
            String state = view.origin().isLocal()
                    ? "the local state"
                    : "the mirror of " + view.origin().remoteName();
            return Optional.of(new NotFreshEnoughException(
                    "the age of " + state + " is " + age + " (requested maximum: " + maxAgeMillis + " ms)"));
        }
        return Optional.empty();
    }

    /** Returns a view of the local catalog or of a mirror that has reached a revision, without permissions. */
    CompletableFuture<AuthorizedReadView> atLeast(ViewPublisher views, long revision, Duration timeout) {
        CatalogView current = views.current();
        if (current.image().revision() >= revision) {
            return CompletableFuture.completedFuture(withoutPermissions(current));
        }
        CompletableFuture<CatalogView> reached = views.awaitRevision(revision);
        ScheduledFuture<?> deadline = timer.schedule(
                () -> reached.completeExceptionally(new NotFreshEnoughException(
                        "timed out waiting for revision " + revision + ": this node is at revision "
                                + views.current().image().revision())),
                timeout.toNanos(),
                TimeUnit.NANOSECONDS);
        var unused = reached.whenComplete((view, failure) -> deadline.cancel(false));
        return limitWaiting(reached);
    }

    private CompletableFuture<AuthorizedReadView> limitWaiting(CompletableFuture<CatalogView> view) {
        if (waiting.incrementAndGet() > MAX_WAITING) {
            waiting.decrementAndGet();
            view.cancel(false);
            return CompletableFuture.failedFuture(new TooManyWaitingReadsException(MAX_WAITING));
        }
        return view.whenComplete((found, failure) -> waiting.decrementAndGet())
                .thenApply(ConsistentViewProvider::withoutPermissions);
    }

    private static AuthorizedReadView withoutPermissions(CatalogView view) {
        return new AuthorizedReadView(view, OptionalLong.empty(), Permissions.NONE);
    }
}
