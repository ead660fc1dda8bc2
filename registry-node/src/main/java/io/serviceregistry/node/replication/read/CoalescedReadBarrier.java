package io.serviceregistry.node.replication.read;

import io.serviceregistry.node.core.command.Barrier;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.DeadlineTracker;
import io.serviceregistry.node.replication.EventLoopLookup;
import io.serviceregistry.node.replication.NoQuorumException;
import io.serviceregistry.node.replication.PeerTransport;
import io.serviceregistry.node.replication.PeerTransport.ReadIndexResult;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.replication.write.CommandSubmitter;
import io.serviceregistry.node.replication.write.CompletionBatch;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * A read barrier that confirms linearizable reads in rounds. Each round serves all reads that arrived before it started. Thread-safe.
 *
 * <p>At most one round runs while the next one collects reads. A read never joins a running round, whose read index may predate the read. A
 * round requests the commit index from the current leader ({@link ReadIndexHandler}) and retries on failure. After
 * {@link #READ_INDEX_ATTEMPTS} failures it writes a barrier command to the log instead, which is always safe. It then waits until this node
 * has applied that index.
 *
 * <p>An attempt without a timely response is repeated but not abandoned, so a slow link or a busy leader only delays the reads. Every
 * attempt starts after the round's reads have arrived, so the response to any of them is valid.
 *
 * <p>Reads are completed on their {@link EventLoopLookup}, in one task per loop. The next round starts after that task, so rounds grow with the
 * load and an idle node adds no delay.
 */
public final class CoalescedReadBarrier implements ReadBarrier {
    /** How long a late response is still accepted. Limits the requests that are pending at an unresponsive node. */
    public static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);

    static final int READ_INDEX_ATTEMPTS = 3;

    private static final long RETRY_MILLIS = 10;
    private static final long NANOS_PER_MILLI = TimeUnit.MILLISECONDS.toNanos(1);
    private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(30);

    /** Maximum time that a round waits for the event loops of the previous round, so that one stuck loop does not delay the others. */
    static final Duration MAX_START_DELAY = Duration.ofMillis(50);

    private final ConsensusView consensus;
    private final ReadIndexHandler ownReadIndex;
    private final PeerTransport peers;
    private final CommandSubmitter writes;
    private final ViewPublisher views;
    private final Clock clock;
    private final ScheduledExecutorService timer;
    private final Executor executor;
    private final EventLoopLookup loops;
    private final DeadlineTracker deadlines;
    private final Duration attemptTimeout;
    private final Object lock = new Object();
    private @Nullable Round nextRound;
    private boolean running;
    private long minIntervalNanos;
    private long nextStartNanos;
    private boolean startScheduled;
    private volatile long confirmedAtNanos;
    private volatile long completedAtNanos;
    private volatile boolean confirmed;
    private final LongAdder confirmedRounds = new LongAdder();
    private final LongAdder totalRetries = new LongAdder();

    public CoalescedReadBarrier(
            ConsensusView consensus,
            ReadIndexHandler ownReadIndex,
            PeerTransport peers,
            CommandSubmitter writes,
            ViewPublisher views,
            Clock clock,
            ScheduledExecutorService timer,
            Executor executor,
            EventLoopLookup loops,
            Duration attemptTimeout) {
        this.consensus = consensus;
        this.ownReadIndex = ownReadIndex;
        this.peers = peers;
        this.writes = writes;
        this.views = views;
        this.clock = clock;
        this.timer = timer;
        this.executor = executor;
        this.loops = loops;
        this.deadlines = new DeadlineTracker(clock, timer);
        this.attemptTimeout = attemptTimeout;
    }

    /** Starts at most one round per interval from now on. */
    public void limitRate(Duration minInterval) {
        synchronized (lock) {
            minIntervalNanos = minInterval.toNanos();
            nextStartNanos = clock.monotonicNanos();
        }
    }

    @Override
    public CompletableFuture<CatalogView> await(Duration timeout) {
        CompletableFuture<CatalogView> read = new CompletableFuture<>();
        deadlines.add(
                read,
                timeout,
                () -> read.completeExceptionally(new NoQuorumException("no majority confirmed the read in time")));
        Executor loop = loops.current();
        boolean start;
        synchronized (lock) {
            if (nextRound == null) {
                nextRound = new Round();
            }
            // Every event loop tries to start the round, so that one stuck loop does not delay the others.
            start = nextRound.reads.add(read, loop) && !running;
        }
        if (start && loop != null) {
            loop.execute(this::startNext); // runs after the requests that this loop has already received
        } else if (start) {
            startNext();
        }

        return read;
    }

    /**
     * Returns the milliseconds since the start of the last successful round, or empty if there was none. Rounds up, because this node may
     * lack writes that were acknowledged within the last partial millisecond.
     */
    public OptionalLong ageMillis() {
        return confirmed
                ? OptionalLong.of((clock.monotonicNanos() - confirmedAtNanos + NANOS_PER_MILLI - 1) / NANOS_PER_MILLI)
                : OptionalLong.empty();
    }

    /** Returns the monotonic time at which the last round succeeded, or empty if none has. */
    public OptionalLong succeededAtNanos() {
        return confirmed ? OptionalLong.of(completedAtNanos) : OptionalLong.empty();
    }

    /** Returns the number of read rounds that succeeded. */
    public long confirmedRounds() {
        return confirmedRounds.sum();
    }

    /** Returns the number of read index attempts that failed or were inconclusive, and so were retried. */
    public long retries() {
        return totalRetries.sum();
    }

    private void startNext() {
        Round round;
        synchronized (lock) {
            if (running || nextRound == null || (minIntervalNanos > 0 && postponeStart())) {
                return;
            }
            round = nextRound;
            nextRound = null;
            running = true;
        }
        // The round is sealed: later reads join the next round.
        round.start();
    }

    /** Returns true if it is too early for the next round, which a timer then starts. The caller must hold the lock. */
    private boolean postponeStart() {
        long nowNanos = clock.monotonicNanos();
        if (nowNanos - nextStartNanos >= 0) {
            nextStartNanos = nowNanos + minIntervalNanos;
            startScheduled = false;
            return false;
        }
        if (!startScheduled) {
            startScheduled = true;
            var unused = timer.schedule(this::startNext, nextStartNanos - nowNanos, TimeUnit.NANOSECONDS);
        }
        return true;
    }

    /** A group of linearizable reads that share one read index. */
    private final class Round {
        private final CompletionBatch<CompletableFuture<CatalogView>> reads = new CompletionBatch<>(executor);
        private final CompletableFuture<Void> started = new CompletableFuture<>();
        private final AtomicBoolean decided = new AtomicBoolean();
        private long startedAtNanos;
        private int retries;

        private void start() {
            started.complete(null);
            startedAtNanos = clock.monotonicNanos();
            attempt();
        }

        private void attempt() {
            if (decided.get()) {
                return;
            }
            if (reads.allMatch(CompletableFuture::isDone)) {
                if (decided.compareAndSet(false, true)) {
                    finish(null); // all reads of the round have timed out or were cancelled
                }
                return;
            }
            CompletableFuture<Void> ended = new CompletableFuture<>();
            CompletableFuture<@Nullable Long> response;
            if (retries >= READ_INDEX_ATTEMPTS) {
                retries = 0;
                response = logBarrier(attemptTimeout.multipliedBy(4));
            } else {
                response = requestIndex();
                if (!response.isDone()) {
                    deadlines.add(ended, attemptTimeout, () -> retryOnce(ended));
                }
            }
            var unused = response.whenComplete((index, failure) -> {
                if (failure != null || index == null) {
                    retryOnce(ended);
                } else if (decided.compareAndSet(false, true)) {
                    ended.complete(null);
                    awaitApplied(index);
                }
            });
        }

        private void retryOnce(CompletableFuture<Void> attempt) {
            if (attempt.complete(null) && !decided.get()) {
                retries++;
                totalRetries.increment();
                var unused = timer.schedule(() -> executor.execute(this::attempt), RETRY_MILLIS, TimeUnit.MILLISECONDS);
            }
        }

        /**
         * Obtains the log index that this node must apply before it serves the reads. Completes with null if the attempt must be retried.
         */
        private CompletableFuture<@Nullable Long> requestIndex() {
            long term = consensus.confirmedTerm();
            String leader = consensus.leaderId().orElse(null);
            if (leader == null) {
                return CompletableFuture.completedFuture(null);
            }
            CompletableFuture<ReadIndexResult> response = leader.equals(consensus.nodeId())
                    ? ownReadIndex.readIndex(leader, term)
                    : peers.readIndex(leader, term, RESPONSE_TIMEOUT);
            return response.thenCompose(this::index);
        }

        private CompletableFuture<@Nullable Long> index(ReadIndexResult response) {
            if (response instanceof ReadIndexResult.Index index) {
                return CompletableFuture.completedFuture(index.commitIndex());
            }
            return response instanceof ReadIndexResult.UseLogBarrier && !decided.get()
                    ? logBarrier(RESPONSE_TIMEOUT)
                    : CompletableFuture.completedFuture(null);
        }

        private CompletableFuture<@Nullable Long> logBarrier(Duration timeout) {
            return writes.submit(WritePriority.READ, LoggedCommand.internal(new Barrier()), timeout)
                    .thenApply(result -> result.position().logIndex());
        }

        private void awaitApplied(long index) {
            CompletableFuture<CatalogView> applied = views.awaitIndex(index);
            if (!applied.isDone()) {
                deadlines.add(applied, APPLY_TIMEOUT, () -> applied.cancel(false));
            }

            var unused = applied.whenComplete((view, failure) -> finish(failure == null ? view : null));
        }

        private void finish(@Nullable CatalogView view) {
            if (view != null) {
                confirmedAtNanos = startedAtNanos;
                completedAtNanos = clock.monotonicNanos();
                confirmed = true;
                confirmedRounds.increment();
            }
            Round next;
            synchronized (lock) {
                running = false;
                next = nextRound;
            }
            if (next != null) {
                deadlines.add(next.started, MAX_START_DELAY, CoalescedReadBarrier.this::startNext);
            }
            reads.complete(
                    read -> {
                        if (view != null) {
                            read.complete(view);
                        } else {
                            read.completeExceptionally(
                                    new NoQuorumException("this node did not catch up with the leader in time"));
                        }
                    },
                    CoalescedReadBarrier.this::startNext);
        }
    }
}
