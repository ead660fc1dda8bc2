package io.serviceregistry.node.watch;

import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.watch.WatchContent.Bookmark;
import io.serviceregistry.node.watch.WatchContent.Changes;
import io.serviceregistry.node.watch.WatchContent.Resync;
import io.serviceregistry.node.watch.WatchContent.Snapshot;
import io.serviceregistry.node.watch.WatchContent.Synced;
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
public final class Subscription {
    private static final Logger LOG = LoggerFactory.getLogger(Subscription.class);

    /** Maximum number of steps in one run, after which the pool thread is yielded to other subscriptions. */
    private static final int SENDS_IN_A_ROW = 16;

    /**
     * Seconds after which a watch is closed if its watcher reads nothing while messages are pending. Pending messages may pin an old copy
     * of the whole state.
     */
    static final int STALLED_TICKS = 60;

    private static final long NO_BOOKMARK = -1;

    private final WatchFilter filter;
    private final WatchPermit permit;
    private final WatchOutlet outlet;
    private final Supplier<StepLimits> limits;
    private final ChangeLog log;
    private final Supplier<CatalogView> current;
    private final Executor executor;
    private final WatchCounts counts;
    private final Consumer<Subscription> onEnd;
    private final AtomicInteger wakes = new AtomicInteger();
    private final PendingRevision pending = new PendingRevision();
    /** The revision of the next bookmark message, which is sent only if no change is pending by then. */
    private volatile long bookmark = NO_BOOKMARK;

    /** Seconds since the last message was sent. */
    private final AtomicInteger silentTicks = new AtomicInteger();

    private volatile @Nullable Replacement replacement;
    private volatile @Nullable RuntimeException ending;
    private final AtomicBoolean ended = new AtomicBoolean();

    // This field and the following ones are confined to the current run.
    private long position;
    private @Nullable SnapshotCursor snapshot;
    private @Nullable ChangeCursor changes;

    /** A message that is waiting for response memory. It is sent before any other message. */
    private @Nullable WatchContent unsent;

    /** A snapshot that is to replace the watcher's state, and the reason for the resync. */
    private record Replacement(CatalogView view, Resync.Reason reason) {}

    /**
     * Creates a subscription that sends nothing until it is woken.
     *
     * @param position the revision of the watcher's state, or of {@code snapshot} if there is one
     * @param snapshot the initial snapshot to send, or null if the watcher resumes
     * @param current supplies the latest view
     * @param onEnd called once, when the watch is closed or cancelled
     */
    Subscription(
            WatchFilter filter,
            WatchPermit permit,
            WatchOutlet outlet,
            long position,
            @Nullable CatalogView snapshot,
            Supplier<StepLimits> limits,
            ChangeLog log,
            Supplier<CatalogView> current,
            Executor executor,
            WatchCounts counts,
            Consumer<Subscription> onEnd) {
        this.filter = filter;
        this.permit = permit;
        this.outlet = outlet;
        this.limits = limits;
        this.log = log;
        this.current = current;
        this.executor = executor;
        this.counts = counts;
        this.onEnd = onEnd;
        this.position = position;
        this.snapshot = snapshot == null ? null : new SnapshotCursor(snapshot, filter, limits.get());
    }

    WatchFilter filter() {
        return filter;
    }

    /** Notifies the subscription that a revision in the change log may contain matching changes. */
    void changed(long revision) {
        pending.mark(revision);
        wake();
    }

    /**
     * Requests a bookmark at the latest revision of the change log. All relevant revisions up to it must have been passed to
     * {@link #changed}.
     */
    void bookmark(long revision) {
        bookmark = revision;
        wake();
    }

    /** Requests a resync: the watcher's state is replaced by a snapshot of {@code view}. */
    void replace(CatalogView view, Resync.Reason reason) {
        replacement = new Replacement(view, reason);
        wake();
    }

    /**
     * Wakes the subscription if it may have stalled, or if its pending changes precede {@code firstRevision}, the oldest retained revision.
     * Called once a second.
     */
    void tick(long firstRevision) {
        if (silentTicks.incrementAndGet() >= STALLED_TICKS || pending.isBefore(firstRevision)) {
            wake();
        }
    }

    /** Returns the watcher's lag in revisions, counted from the first pending revision that may match. */
    long lag(long lastRevision) {
        return pending.countTo(lastRevision);
    }

    /** Closes the watch if the watcher is no longer authorized. */
    void review() {
        permit.findEnd(current.get()).ifPresent(this::end);
    }

    /** Closes the watch asynchronously, and reports {@code cause} to the watcher. */
    void end(RuntimeException cause) {
        ending = cause;
        wake();
    }

    boolean isEnded() {
        return ended.get();
    }

    /** Cancels the watch because the watcher has disconnected. Nothing more is sent. */
    public void cancel() {
        if (ended.compareAndSet(false, true)) {
            onEnd.accept(this);
        }
    }

    /** Schedules a run that sends any pending messages. Must be called when the watcher becomes ready again. Never blocks. */
    public void wake() {
        if (!ended.get() && wakes.getAndIncrement() == 0) {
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
            for (int i = 0; i < SENDS_IN_A_ROW; i++) {
                if (ended.get() || !step()) {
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
        RuntimeException cause = ending;
        if (cause != null) {
            finish(cause);
            return false;
        }
        WatchContent waiting = unsent;
        if (waiting != null) {
            send(waiting);
            return unsent == null;
        }
        boolean ready = outlet.isReady();
        if (pending.isBefore(log.first()) && position + 1 < log.first()) {
            if (!ready) {
                finish(tooSlow());
                return false;
            }
            // The watcher is reading, so the lag is this node's fault: resync instead of closing the watch.
            restart(new Replacement(current.get(), Resync.Reason.HISTORY_GONE));
            return true;
        }
        if (!ready) {
            if (silentTicks.get() >= STALLED_TICKS && hasMore()) {
                finish(tooSlow());
            }
            return false;
        }
        Replacement next = replacement;
        if (next != null) {
            replacement = null;
            if (next.reason() == Resync.Reason.OTHER_CLUSTER
                    || next.view().image().revision() > position) {
                restart(next);
            } // otherwise the watcher already has a newer state
            return true;
        }
        SnapshotCursor cursor = snapshot;
        if (cursor != null) {
            sendSnapshot(cursor);
            return true;
        }
        ChangeCursor begun = changes;
        if (begun != null) {
            Changes part = begun.next();
            changes = part.continues() ? begun : null;
            send(part);
            return true;
        }
        return pending.isMarked() ? sendChanges() : sendBookmark();
    }

    private boolean hasMore() {
        return replacement != null || snapshot != null || changes != null || pending.isMarked();
    }

    private WatchTooSlowException tooSlow() {
        return new WatchTooSlowException(snapshot == null && changes == null ? position : 0);
    }

    private void send(WatchContent content) {
        // Authorize against a state at least as new as the message, so that nothing leaks after a revocation.
        Optional<RuntimeException> end = permit.findEnd(current.get());
        if (end.isPresent()) {
            finish(end.get());
            return;
        }
        unsent = outlet.tryReserve(InstanceSize.of(content, filter), this::wake) ? null : content;
        if (unsent != null) {
            return;
        }
        silentTicks.set(0);
        counts.countSent();
        outlet.send(content);
    }

    private void restart(Replacement next) {
        changes = null;
        snapshot = new SnapshotCursor(next.view(), filter, limits.get());
        position = next.view().image().revision();
        counts.countResync(next.reason());
        send(new Resync(next.reason()));
    }

    private void sendSnapshot(SnapshotCursor cursor) {
        List<InstanceView> part = cursor.next();
        if (part.isEmpty()) {
            snapshot = null;
            send(new Synced(cursor.view()));
        } else {
            send(new Snapshot(part));
        }
    }

    private boolean sendChanges() {
        long from = Math.max(pending.take(), position + 1);
        if (from > log.last()) {
            return true; // already sent in an earlier batch
        }
        Optional<ChangeReader.Step> found = new ChangeReader(log, filter, limits.get()).next(from);
        if (found.isEmpty()) {
            pending.mark(from); // the revision was just evicted from the change log
            return true;
        }
        ChangeReader.Step step = found.get();
        if (step.toRevision() < log.last()) {
            pending.mark(step.toRevision() + 1);
        }
        long before = position;
        position = step.toRevision();
        if (step.events().hasNext()) {
            changes = new ChangeCursor(before, step, limits.get());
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
        send(new Bookmark(position));
        return true;
    }

    private void finish(RuntimeException cause) {
        if (ended.compareAndSet(false, true)) {
            onEnd.accept(this); // release the slot first, in case notifying the watcher fails
            // The call of a stalled watcher stays alive, and must not pin old state in memory.
            snapshot = null;
            changes = null;
            unsent = null;
            replacement = null;
            if (cause instanceof WatchTooSlowException) {
                counts.countCut();
            }
            try {
                outlet.end(cause);
            } catch (RuntimeException e) {
                LOG.error("Failed to notify a watcher that its watch was closed", e);
            }
        }
    }
}
