package io.serviceregistry.node.watch;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.error.ApiException;
import io.serviceregistry.node.feed.ChangeLog;
import io.serviceregistry.node.feed.ChangeLogView;
import io.serviceregistry.node.feed.ChangeSubscriber;
import io.serviceregistry.node.feed.CoalescedRevisions;
import io.serviceregistry.node.feed.FairSlotPool;
import io.serviceregistry.node.watch.WatchMessage.Resync.Reason;
import io.serviceregistry.node.watch.WatchStartPoint.Resume;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Manages all watches of a node. Receives every change set from the change feed, appends it to the change log, and wakes the subscriptions of
 * the affected services.
 *
 * <p>One thread registers subscriptions and appends changes, so a new watch neither misses nor repeats an event. That thread only marks and
 * wakes subscriptions, which run on a pool. While it is idle, a small change with few watchers is handled on the calling thread, which
 * saves a hand-off.
 *
 * <p>Thread-safe, never blocks.
 */
public final class WatchHub implements ChangeSubscriber {
    /** Maximum number of changes plus affected subscriptions that the apply thread handles inline. */
    static final int MAX_INLINE_MARKS = 32;

    private final ChangeLog log;
    private final WatchLimits limits;
    private final Supplier<CatalogView> current;
    private final Executor thread;
    private final Executor pool;
    private final FairSlotPool<WatchSlotOwner> open;
    private final SubscriptionIndex subscriptions = new SubscriptionIndex();
    private final RetentionTracker retention = new RetentionTracker();
    private final BookmarkSender bookmarks;
    private final WatchCounters counts;
    /** Held while changes are appended or the subscriptions are accessed. */
    private final Lock marking = new ReentrantLock();

    /** Number of queued or running tasks of {@link #thread}. An inline change must not overtake them. */
    private final AtomicInteger tasks = new AtomicInteger();

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final List<Runnable> tickListeners = new CopyOnWriteArrayList<>();

    /** The highest lag that the hubs of mirrors, which share this object, have found since the last tick of the local hub. */
    private final AtomicLong mirrorLag;

    private final boolean ofMirror;

    /** The revision up to which all subscriptions have been notified. The change log is ahead of it while a change is appended. */
    private volatile long markedRevision;

    private volatile long maxLag;
    private long authorizedRevision;
    private volatile @Nullable RuntimeException closeCause;

    /**
     * @param current supplies the latest view, at least as new as the changes passed to {@link #onChanges}
     * @param thread runs one task at a time, in order
     * @param pool runs the subscriptions
     */
    public WatchHub(WatchLimits limits, Supplier<CatalogView> current, Executor thread, Executor pool) {
        this.log = new ChangeLog(limits.maxChanges(), limits.maxBytes());
        this.limits = limits;
        this.current = current;
        this.thread = thread;
        this.pool = pool;
        this.bookmarks = new BookmarkSender(pool);
        this.open = new FairSlotPool<>(
                limits.maxWatches(), displaced -> displaced.end(tooManyWatches(limits.maxWatches())));
        this.counts = new WatchCounters();
        this.mirrorLag = new AtomicLong();
        this.ofMirror = false;
    }

    private WatchHub(WatchHub local, Supplier<CatalogView> current, IntSupplier mirrors) {
        this.log = ChangeLog.withGaps(local.limits.maxChanges(), local.limits.maxBytes(), mirrors);
        this.log.reset(current.get().image().revision());
        this.limits = local.limits;
        this.current = current;
        this.thread = local.thread;
        this.pool = local.pool;
        this.bookmarks = new BookmarkSender(pool);
        this.open = local.open;
        this.counts = local.counts;
        this.mirrorLag = local.mirrorLag;
        this.ofMirror = true;
    }

    /**
     * Returns a hub for a mirror, which starts at the current view and accepts gaps between revisions. It shares this hub's threads,
     * counters and limit of open watches.
     *
     * @param mirrors supplies the number of mirrors, which together retain about as many changes as this hub
     */
    public WatchHub forMirror(Supplier<CatalogView> current, IntSupplier mirrors) {
        return new WatchHub(this, current, mirrors);
    }

    @Override
    public void onChanges(List<ChangeSet> changes, CatalogView view) {
        // The first change of a service in self-preservation reads all its instances, which must not delay the apply
        // thread.
        if (!view.image().preserved().isEmpty() || !tryMarkInline(changes, view)) {
            enqueue(() -> {
                retention.annotate(changes, view).forEach(this::append);
                reauthorizeIfNeeded();
            });
        }
    }

    private boolean tryMarkInline(List<ChangeSet> changes, CatalogView view) {
        if (changes.size() > MAX_INLINE_MARKS || !marking.tryLock()) {
            return false;
        }
        try {
            boolean inline = tasks.get() == 0
                    && current.get().image().access().revision() == authorizedRevision
                    && isSmall(changes);
            if (inline) {
                retention.annotate(changes, view).forEach(this::append);
                markedRevision = log.last();
            }
            return inline;
        } finally {
            marking.unlock();
        }
    }

    private boolean isSmall(List<ChangeSet> changes) {
        int marks = 0;
        for (ChangeSet set : changes) {
            if (CoalescedRevisions.isIn(set)) {
                return false;
            }
            for (InstanceChange change : set.changes()) {
                marks += 1 + subscriptions.countOf(change.key().service());
                if (marks > MAX_INLINE_MARKS) {
                    return false;
                }
            }
        }
        return true;
    }

    private void enqueue(Runnable task) {
        tasks.incrementAndGet();
        thread.execute(() -> {
            marking.lock();
            try {
                task.run();
                markedRevision = log.last();
            } finally {
                tasks.decrementAndGet();
                marking.unlock();
            }
        });
    }

    private void reauthorizeIfNeeded() {
        long revision = current.get().image().access().revision();
        if (revision != authorizedRevision) {
            authorizedRevision = revision;
            subscriptions.all().forEach(WatchSubscription::reauthorize);
        }
    }

    private void append(ChangeSet changes) {
        log.append(changes);
        if (subscriptions.isEmpty()) {
            return;
        }
        if (CoalescedRevisions.isIn(changes)) {
            // Any service may have had changes that cancel each other.
            subscriptions.all().forEach(each -> each.changed(changes.revision()));
            return;
        }
        // Mark each service once, because one command may change thousands of its instances.
        changes.changes().stream()
                .map(change -> change.key().service())
                .distinct()
                .flatMap(service -> subscriptions.of(service).stream())
                .forEach(each -> each.changed(changes.revision()));
    }

    /** Discards the retained changes. A watch that still needs one of them is treated as after its eviction. */
    public void clearHistory() {
        enqueue(() -> log.reset(log.last()));
    }

    /** Clears the change log and resyncs all watches. */
    @Override
    public void onReset(CatalogView view) {
        enqueue(() -> {
            log.reset(view.image().revision());
            retention.clear();
            subscriptions.all().forEach(each -> each.resync(view, Reason.STATE_REPLACED));
        });
    }

    /** Adds a listener that runs after {@link #closeAll} and {@link #reopen}. It must not block or throw. */
    public void addStateListener(Runnable listener) {
        listeners.add(listener);
    }

    public void removeStateListener(Runnable listener) {
        listeners.remove(listener);
    }

    /** Adds a listener that runs with each {@link #tick}. It must not block or throw. */
    public void addTickListener(Runnable listener) {
        tickListeners.add(listener);
    }

    /** Sends bookmarks to idle watches, and closes watches that are too slow or no longer authorized. Must be called once a second. */
    public void tick() {
        enqueue(() -> {
            long first = log.first();
            long last = log.last();
            long worst = 0;
            for (WatchSubscription each : subscriptions.all()) {
                worst = Math.max(worst, each.lag(last));
                each.tick(first);
                each.reauthorize();
            }
            if (ofMirror) {
                mirrorLag.accumulateAndGet(worst, Math::max);
            } else {
                maxLag = Math.max(worst, mirrorLag.getAndSet(0));
            }
            bookmarks.tick(last);
        });
        tickListeners.forEach(Runnable::run);
    }

    /** Returns the bookmarks of a caller's {@linkplain BookmarkSharing group} for another response to carry, or none if they are not due. */
    public List<WatchMessage.Bookmark.Shared> takeBookmarks(String caller, long groupId) {
        // The response reports the age of the current view, so no change may be queued.
        return tasks.get() > 0 ? List.of() : bookmarks.take(caller, groupId, markedRevision);
    }

    /** Starts a watch, or throws {@link ApiException} with {@code TOO_MANY_WATCHES} if the limit is reached and the caller has its fair share. */
    public WatchSubscription watch(WatchStartPoint start, WatchFilter filter, WatchSink sink) {
        return watch(start, filter, sink, () -> {});
    }

    /** Like the other {@code watch}, and runs {@code onEnd} when the watch is closed or rejected. It must not block or throw. */
    public WatchSubscription watch(WatchStartPoint start, WatchFilter filter, WatchSink sink, Runnable onEnd) {
        String caller = start.authorizer().caller();
        WatchSubscription subscription = create(start, filter, sink, done -> {
            open.remove(caller, done);
            onEnd.run();
        });
        if (!open.tryAdd(caller, subscription)) {
            onEnd.run();
            throw tooManyWatches(limits.maxWatches());
        }
        enqueue(() -> register(subscription, start, Reason.OTHER_CLUSTER));
        return subscription;
    }

    /**
     * Starts a watch for a stream that already has a {@linkplain #acquireSlot slot}.
     *
     * @param reason the reason of the initial resync if the resume point does not belong to this catalog
     */
    public WatchSubscription attach(WatchStartPoint start, Reason reason, WatchFilter filter, WatchSink sink) {
        WatchSubscription subscription = create(start, filter, sink, done -> {});
        enqueue(() -> register(subscription, start, reason));
        return subscription;
    }

    private WatchSubscription create(
            WatchStartPoint start, WatchFilter filter, WatchSink sink, Consumer<WatchSubscription> onClose) {
        long position =
                start.resume().map(Resume::revision).orElse(start.view().image().revision());
        return new WatchSubscription(
                filter,
                start.authorizer(),
                sink,
                position,
                start.resume().isPresent() ? null : start.view(),
                () -> limits.batch().sharedBy(open.size()),
                log,
                current,
                pool,
                counts,
                onClose.andThen(done -> enqueue(() -> {
                    subscriptions.remove(done);
                    bookmarks.remove(done);
                })));
    }

    /**
     * Counts a stream that follows the change feed by itself against the limit of open watches.
     *
     * @return a task that frees the slot
     * @throws ApiException with {@code TOO_MANY_WATCHES} if the limit is reached and the caller has its fair share
     */
    public Runnable acquireSlot(String caller, WatchSlotOwner stream) {
        if (!open.tryAdd(caller, stream)) {
            throw tooManyWatches(limits.maxWatches());
        }
        return () -> open.remove(caller, stream);
    }

    private void register(WatchSubscription subscription, WatchStartPoint start, Reason ifNotSameCluster) {
        RuntimeException cause = closeCause;
        if (cause != null) {
            subscription.end(cause);
            return;
        }
        if (subscription.isClosed()) {
            return; // displaced or cancelled before it started
        }
        subscriptions.add(subscription);
        Resume resume = start.resume().orElse(null);
        if (resume == null) {
            follow(subscription, start.view().image().revision());
        } else if (!resume.sameCluster()) {
            resync(subscription, start.view(), ifNotSameCluster);
        } else if (resume.revision() + 1 < log.first()
                || resume.revision() < start.authorizer().unchangedSince()) {
            resync(subscription, start.view(), Reason.HISTORY_GONE);
        } else {
            follow(subscription, resume.revision());
            subscription.bookmark(Math.max(resume.revision(), log.last())); // confirms that the watch has resumed
        }
        bookmarks.add(subscription); // last, because a bookmark would skip the changes that are not marked yet
    }

    private void resync(WatchSubscription subscription, CatalogView view, Reason reason) {
        subscription.resync(view, reason);
        follow(subscription, view.image().revision());
    }

    private void follow(WatchSubscription subscription, long position) {
        if (position < log.last()) {
            subscription.changed(position + 1);
        }
        subscription.wake();
    }

    /** Closes all watches with the given cause, and closes new watches likewise until {@link #reopen} is called. */
    public void closeAll(RuntimeException cause) {
        enqueue(() -> {
            closeCause = cause;
            subscriptions.all().forEach(each -> each.end(cause));
            listeners.forEach(Runnable::run);
        });
    }

    /** Accepts new watches again after {@link #closeAll}. */
    public void reopen() {
        enqueue(() -> {
            closeCause = null;
            listeners.forEach(Runnable::run);
        });
    }

    /** Returns the cause that was given to {@link #closeAll}, or empty if the hub accepts watches. */
    public Optional<RuntimeException> closeCause() {
        return Optional.ofNullable(closeCause);
    }

    /** Returns the executor that runs the subscriptions. */
    public Executor pool() {
        return pool;
    }

    /** Returns read-only access to the retained changes. */
    public ChangeLogView history() {
        return new ChangeLogView(log);
    }

    public int open() {
        return open.size();
    }

    /** Returns the lag of the slowest watcher at the last tick, in revisions. The watchers of mirrors count one tick later. */
    public long maxLag() {
        return maxLag;
    }

    public WatchCounters counts() {
        return counts;
    }

    private static ApiException tooManyWatches(int limit) {
        return new ApiException(ErrorCode.TOO_MANY_WATCHES, limit + " watches are open on this node already", limit);
    }
}
