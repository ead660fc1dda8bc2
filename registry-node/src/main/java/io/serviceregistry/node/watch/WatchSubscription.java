package io.serviceregistry.node.watch;

import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.ChangeLog;
import io.serviceregistry.node.feed.InstanceSizeEstimator;
import io.serviceregistry.node.watch.WatchMessage.Bookmark;
import io.serviceregistry.node.watch.WatchMessage.Changes;
import io.serviceregistry.node.watch.WatchMessage.Resync;
import io.serviceregistry.node.watch.WatchMessage.Snapshot;
import io.serviceregistry.node.watch.WatchMessage.Synced;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server side of one watch: tracks the watcher's position and sends its next messages.
 *
 * <p>It runs on a pool thread, one run at a time, when it is woken and the watcher is ready. It buffers only the events of the current
 * batch. Unsent changes stay in the change log; if they are evicted, the watcher is resynced, or the watch is closed if the watcher is not
 * reading.
 *
 * <p>Thread-safe.
 */
public final class WatchSubscription implements WatchHandle, WatchSlotOwner {
    private static final Logger LOG = LoggerFactory.getLogger(WatchSubscription.class);

    /** Maximum number of steps in one run, after which the pool thread is yielded to other subscriptions. */
    private static final int MAX_STEPS_PER_RUN = 16;

    /**
     * Seconds after which a watch is closed if its watcher reads nothing while messages are pending. Pending messages may pin an old copy
     * of the whole state.
     */
    static final int STALLED_TICKS = 60;

    private static final long NO_BOOKMARK = -1;

    private final WatchFilter filter;
    private final WatchAuthorizer authorizer;
    private final WatchSink sink;
    private final Supplier<WatchBatchLimits> limits;
    private final ChangeLog log;
    private final Supplier<CatalogView> current;
    private final Executor executor;
    private final WatchCounters counts;
    private final Consumer<WatchSubscription> onClose;
    private final AtomicInteger wakes = new AtomicInteger();
    private final NextUnreadRevision pending = new NextUnreadRevision();
    /** The revision of the next bookmark message, which is sent only if no change is pending by then. */
    private volatile long bookmark = NO_BOOKMARK;

    /** Seconds since the last message was sent. */
    private final AtomicInteger idleTicks = new AtomicInteger();

    private volatile @Nullable PendingResync pendingResync;
    private volatile @Nullable RuntimeException closeCause;
    private final AtomicBoolean closed = new AtomicBoolean();

    // This field and the following ones are confined to the current run.
    private long position;
    private long messagesSent;

    /** The start of the next message's revisions. No matching instance changed after it, up to {@link #position}. */
    private long unchangedSince;

    private @Nullable WatchSnapshotCursor snapshot;
    private @Nullable WatchEventBatchCursor changes;

    /** A message that is waiting for response memory. It is sent before any other message. */
    private @Nullable WatchMessage unsent;

    private record PendingResync(CatalogView view, Resync.Reason reason) {}

    /**
     * Creates a subscription that sends nothing until it is woken.
     *
     * @param position the revision of the watcher's state, or of {@code snapshot} if there is one
     * @param snapshot the initial snapshot to send, or null if the watcher resumes
     * @param current supplies the latest view
     * @param onClose called once, when the watch is closed or cancelled
     */
    WatchSubscription(
            WatchFilter filter,
            WatchAuthorizer authorizer,
            WatchSink sink,
            long position,
            @Nullable CatalogView snapshot,
            Supplier<WatchBatchLimits> limits,
            ChangeLog log,
            Supplier<CatalogView> current,
            Executor executor,
            WatchCounters counts,
            Consumer<WatchSubscription> onClose) {
        this.filter = filter;
        this.authorizer = authorizer;
        this.sink = sink;
        this.limits = limits;
        this.log = log;
        this.current = current;
        this.executor = executor;
        this.counts = counts;
        this.onClose = onClose;
        this.position = position;
        this.unchangedSince = position;
        this.snapshot = snapshot == null ? null : new WatchSnapshotCursor(snapshot, filter, limits.get());
    }

    WatchFilter filter() {
        return filter;
    }

    BookmarkSharing sharing() {
        return sink.bookmarkSharing();
    }

    String caller() {
        return authorizer.caller();
    }

    /** Notifies the subscription that a revision in the change log may contain matching changes. */
    void changed(long revision) {
        pending.mark(revision);
        wake();
    }

    /** Requests a bookmark at the change log's latest revision. {@link #changed} must have received all relevant ones up to it. */
    void bookmark(long revision) {
        bookmark = revision;
        wake();
    }

    /** Passes a bookmark to the receiver if the watch is idle, as a run on the calling thread. Otherwise acts like {@link #bookmark}. */
    void shareBookmark(long revision, Consumer<Bookmark.Shared> receiver) {
        if (!wakes.compareAndSet(0, 1)) {
            bookmark(revision);
            return;
        }
        try {
            reauthorize();
            if (messagesSent == 0
                    || closed.get()
                    || closeCause != null
                    || unsent != null
                    || hasMore()
                    || !sink.isReady()) {
                bookmark(revision);
            } else {
                position = Math.max(position, revision);
                receiver.accept(new Bookmark.Shared(sharing().watchId(), messagesSent, unchangedSince, position));
                unchangedSince = position;
                idleTicks.set(0);
            }
        } catch (RuntimeException e) {
            LOG.error("Unexpected error in a watch", e);
            finish(e);
        } finally {
            if (!wakes.compareAndSet(1, 0)) {
                executor.execute(this::run);
            }
        }
    }

    /** Requests a resync: the watcher's state is replaced by a snapshot of {@code view}. */
    void resync(CatalogView view, Resync.Reason reason) {
        pendingResync = new PendingResync(view, reason);
        wake();
    }

    /**
     * Wakes the subscription if it may have stalled, or if its pending changes precede {@code firstRevision}, the oldest retained revision.
     * Called once a second.
     */
    void tick(long firstRevision) {
        if (idleTicks.incrementAndGet() >= STALLED_TICKS || pending.isBefore(firstRevision)) {
            wake();
        }
    }

    /** Returns the watcher's lag in revisions, counted from the first pending revision that may match. */
    long lag(long lastRevision) {
        return pending.countTo(lastRevision);
    }

    /** Closes the watch if the watcher is no longer authorized. */
    void reauthorize() {
        authorizer.findDenial(current.get()).ifPresent(this::end);
    }

    @Override
    public void end(RuntimeException cause) {
        closeCause = cause;
        wake();
    }

    boolean isClosed() {
        return closed.get();
    }

    @Override
    public void cancel() {
        if (closed.compareAndSet(false, true)) {
            onClose.accept(this);
        }
    }

    @Override
    public void wake() {
        if (!closed.get() && wakes.getAndIncrement() == 0) {
            executor.execute(this::run);
        }
    }

    private void run() {
        int seen;
        do {
            seen = wakes.get();
            if (runOnce()) {
                executor.execute(this::run);
                return;
            }
        } while (!wakes.compareAndSet(seen, 0));
    }

    /** Runs a bounded number of steps, and returns true if more work may remain. */
    private boolean runOnce() {
        try {
            for (int i = 0; i < MAX_STEPS_PER_RUN; i++) {
                if (closed.get() || !step()) {
                    return false;
                }
            }
            return true;
        } catch (RuntimeException e) {
            LOG.error("Unexpected error in a watch", e);
            finish(e);
            return false;
        }
    }

    /** Sends at most one message, if the watcher is ready. Returns false if no further progress is possible for now. */
    private boolean step() {
        RuntimeException cause = closeCause;
        if (cause != null) {
            finish(cause);
            return false;
        }
        WatchMessage waiting = unsent;
        if (waiting != null) {
            send(waiting);
            return unsent == null;
        }
        boolean ready = sink.isReady();
        if (pending.isBefore(log.first()) && position + 1 < log.first()) {
            if (!ready) {
                finish(tooSlow());
                return false;
            }
            // The watcher is reading, so the lag is this node's fault: resync instead of closing the watch.
            startResync(new PendingResync(current.get(), Resync.Reason.HISTORY_GONE));
            return true;
        }
        if (!ready) {
            if (idleTicks.get() >= STALLED_TICKS && hasMore()) {
                finish(tooSlow());
            }
            return false;
        }
        PendingResync next = pendingResync;
        if (next != null) {
            pendingResync = null;
            if (next.reason() == Resync.Reason.OTHER_CLUSTER
                    || next.view().image().revision() > position) {
                startResync(next);
            } // otherwise the watcher already has a newer state
            return true;
        }
        WatchSnapshotCursor cursor = snapshot;
        if (cursor != null) {
            sendSnapshot(cursor);
            return true;
        }
        WatchEventBatchCursor openBatch = changes;
        if (openBatch != null) {
            Changes part = openBatch.next();
            changes = part.continues() ? openBatch : null;
            send(part);
            return true;
        }
        return pending.isMarked() ? sendChanges() : sendBookmark();
    }

    private boolean hasMore() {
        return pendingResync != null || snapshot != null || changes != null || pending.isMarked();
    }

    private WatchTooSlowException tooSlow() {
        return new WatchTooSlowException(snapshot == null && changes == null ? position : 0);
    }

    /** Sends a message. Must be called within a run, or by the receiver of {@link #shareBookmark}. */
    void send(WatchMessage message) {
        // Authorize against a state at least as new as the message, so that nothing leaks after a revocation.
        Optional<RuntimeException> end = authorizer.findDenial(current.get());
        if (end.isPresent()) {
            finish(end.get());
            return;
        }
        unsent = sink.tryReserve(estimatedBytes(message), this::wake) ? null : message;
        if (unsent != null) {
            return;
        }
        idleTicks.set(0);
        messagesSent++;
        counts.countSent();
        sink.send(message);
    }

    private long estimatedBytes(WatchMessage message) {
        if (message instanceof Snapshot part) {
            return part.instances().stream()
                    .mapToLong(InstanceSizeEstimator::of)
                    .sum();
        }
        if (message instanceof Changes part) {
            return part.events().stream().mapToLong(WatchEvent::estimatedBytes).sum();
        }
        return message instanceof Synced
                ? (long) InstanceSizeEstimator.FIXED_BYTES * filter.services().size()
                : 0;
    }

    private void startResync(PendingResync next) {
        changes = null;
        snapshot = new WatchSnapshotCursor(next.view(), filter, limits.get());
        position = next.view().image().revision();
        unchangedSince = position;
        counts.countResync(next.reason());
        send(new Resync(next.reason()));
    }

    private void sendSnapshot(WatchSnapshotCursor cursor) {
        List<InstanceView> part = cursor.next();
        if (part.isEmpty()) {
            snapshot = null;
            send(new Synced(cursor.view(), authorizer.visibleIn(cursor.view())));
        } else {
            send(new Snapshot(part));
        }
    }

    private boolean sendChanges() {
        long from = Math.max(pending.take(), position + 1);
        if (from > log.last()) {
            return true; // already sent in an earlier batch
        }
        Optional<ChangeLogReader.Batch> found = new ChangeLogReader(log, filter, limits.get()).next(from);
        if (found.isEmpty()) {
            pending.mark(from); // the revision was just evicted from the change log
            return true;
        }
        ChangeLogReader.Batch step = found.get();
        if (step.toRevision() < log.last()) {
            pending.mark(step.toRevision() + 1);
        }
        position = step.toRevision();
        if (step.events().hasNext()) {
            changes = new WatchEventBatchCursor(unchangedSince, step, limits.get());
        }
        if (changes != null || step.coalesced()) {
            unchangedSince = position;
        }
        return true;
    }

    private boolean sendBookmark() {
        long revision = bookmark;
        if (revision == NO_BOOKMARK) {
            return false;
        }
        bookmark = NO_BOOKMARK;
        // Check again: a revision at or before the bookmark may have become pending meanwhile.
        if (pending.isMarked()) {
            return true;
        }
        position = Math.max(position, revision);
        send(new Bookmark(unchangedSince, position));
        unchangedSince = position;
        return true;
    }

    private void finish(RuntimeException cause) {
        if (closed.compareAndSet(false, true)) {
            onClose.accept(this); // release the slot first, in case notifying the watcher fails
            // The call of a stalled watcher stays alive, and must not pin old state in memory.
            snapshot = null;
            changes = null;
            unsent = null;
            pendingResync = null;
            if (cause instanceof WatchTooSlowException) {
                counts.countDropped();
            }
            try {
                sink.end(cause);
            } catch (RuntimeException e) {
                LOG.error("Failed to notify a watcher that its watch was closed", e);
            }
        }
    }
}
