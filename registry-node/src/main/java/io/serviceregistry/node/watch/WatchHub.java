package io.serviceregistry.node.watch;

import io.serviceregistry.node.core.change.Change;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.watch.WatchContent.Resync.Reason;
import io.serviceregistry.node.watch.WatchStart.Resume;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Manages all watches of a node. Receives every change set in revision order, appends it to the change log, and wakes the subscriptions of
 * the affected services.
 *
 * <p>One thread registers subscriptions and appends changes, so a new watch neither misses nor repeats an event. That thread only marks and
 * wakes subscriptions, which run on a pool. While it is idle, a small change with few watchers is handled on the calling thread, which
 * saves a hand-off.
 *
 * <p>Thread-safe, never blocks.
 */
public final class WatchHub {
    /** Maximum number of changes plus affected subscriptions that the apply thread handles inline. */
    static final int MAX_INLINE_MARKS = 32;

    private final ChangeLog log;
    private final WatchLimits limits;
    private final Supplier<CatalogView> current;
    private final Executor thread;
    private final Executor pool;
    private final FairShare<Subscription> open;
    private final Subscriptions subscriptions = new Subscriptions();
    private final WatchCounts counts = new WatchCounts();
    /** Held while changes are appended or the subscriptions are accessed. */
    private final Lock marking = new ReentrantLock();

    /** Number of queued or running tasks of {@link #thread}. An inline change must not overtake them. */
    private final AtomicInteger tasks = new AtomicInteger();

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile long worstLag;
    private long reviewedAtRevision;
    private @Nullable RuntimeException ended;

    /**
     * Creates a hub with no watches.
     *
     * @param current supplies the latest view, at least as new as the changes passed to {@link #changed}
     * @param thread runs one task at a time, in order
     * @param pool runs the subscriptions
     */
    public WatchHub(WatchLimits limits, Supplier<CatalogView> current, Executor thread, Executor pool) {
        this.log = new ChangeLog(limits.maxChanges(), limits.maxBytes());
        this.limits = limits;
        this.current = current;
        this.thread = thread;
        this.pool = pool;
        this.open = new FairShare<>(
                limits.maxWatches(), displaced -> displaced.end(new TooManyWatchesException(limits.maxWatches())));
    }

    /** Delivers catalog changes to the watches. Must be called in revision order, after the view with these changes is published. */
    public void changed(List<ChangeSet> changes) {
        if (!tryMarkInline(changes)) {
            enqueue(() -> {
                changes.forEach(this::append);
                reviewIfRightsChanged();
                notifyListeners();
            });
        }
    }

    private boolean tryMarkInline(List<ChangeSet> changes) {
        if (changes.size() > MAX_INLINE_MARKS || !marking.tryLock()) {
            return false;
        }
        try {
            boolean inline = tasks.get() == 0
                    && current.get().image().access().revision() == reviewedAtRevision
                    && isSmall(changes);
            if (inline) {
                changes.forEach(this::append);
                notifyListeners();
            }
            return inline;
        } finally {
            marking.unlock();
        }
    }

    private boolean isSmall(List<ChangeSet> changes) {
        int marks = 0;
        for (ChangeSet set : changes) {
            for (Change change : set.changes()) {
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
            } finally {
                tasks.decrementAndGet();
                marking.unlock();
            }
        });
    }

    private void reviewIfRightsChanged() {
        long revision = current.get().image().access().revision();
        if (revision != reviewedAtRevision) {
            reviewedAtRevision = revision;
            subscriptions.all().forEach(Subscription::review);
        }
    }

    private void append(ChangeSet changes) {
        log.append(changes);
        if (subscriptions.isEmpty()) {
            return;
        }
        // Mark each service once, because one command may change thousands of its instances.
        changes.changes().stream()
                .map(change -> change.key().service())
                .distinct()
                .flatMap(service -> subscriptions.of(service).stream())
                .forEach(each -> each.changed(changes.revision()));
    }

    /** Clears the change log and resyncs all watches, after the state was restored from a local or received snapshot. */
    public void restored(CatalogView view) {
        enqueue(() -> {
            log.reset(view.image().revision());
            subscriptions.all().forEach(each -> each.replace(view, Reason.STATE_REPLACED));
            notifyListeners();
        });
    }

    /**
     * Adds a listener that runs after the {@link #history} grows or is reset, and after {@link #endAll} and {@link #goOn}. It must not
     * block or throw.
     */
    public void addListener(Runnable listener) {
        listeners.add(listener);
    }

    private void notifyListeners() {
        listeners.forEach(Runnable::run);
    }

    /** Sends bookmarks to idle watches, and closes watches that are too slow or no longer authorized. Must be called once a second. */
    public void tick() {
        enqueue(() -> {
            long first = log.first();
            long last = log.last();
            long worst = 0;
            for (Subscription each : subscriptions.all()) {
                worst = Math.max(worst, each.lag(last));
                each.tick(first);
                each.review();
            }
            worstLag = worst;
            subscriptions.nextTurn().forEach(each -> each.bookmark(last));
        });
    }

    /**
     * Starts a watch.
     *
     * @throws TooManyWatchesException if the limit is reached and the caller has its fair share
     */
    public Subscription watch(WatchStart start, WatchFilter filter, WatchOutlet outlet) {
        String caller = start.permit().caller();
        long position =
                start.resume().map(Resume::revision).orElse(start.view().image().revision());
        Subscription subscription = new Subscription(
                filter,
                start.permit(),
                outlet,
                position,
                start.resume().isPresent() ? null : start.view(),
                () -> limits.step().sharedBy(open.size()),
                log,
                current,
                pool,
                counts,
                done -> onEnd(caller, done));
        if (!open.tryAdd(caller, subscription)) {
            throw new TooManyWatchesException(limits.maxWatches());
        }
        enqueue(() -> begin(subscription, start));
        return subscription;
    }

    private void begin(Subscription subscription, WatchStart start) {
        RuntimeException cause = ended;
        if (cause != null) {
            subscription.end(cause);
            return;
        }
        if (subscription.isEnded()) {
            return; // displaced or cancelled before it started
        }
        subscriptions.add(subscription);
        Resume resume = start.resume().orElse(null);
        if (resume == null) {
            follow(subscription, start.view().image().revision());
        } else if (!resume.sameCluster()) {
            replace(subscription, start.view(), Reason.OTHER_CLUSTER);
        } else if (resume.revision() + 1 < log.first()
                || resume.revision() < start.permit().unchangedSince()) {
            replace(subscription, start.view(), Reason.HISTORY_GONE);
        } else {
            follow(subscription, resume.revision());
            subscription.bookmark(Math.max(resume.revision(), log.last())); // confirms that the watch has resumed
        }
    }

    private void replace(Subscription subscription, CatalogView view, Reason reason) {
        subscription.replace(view, reason);
        follow(subscription, view.image().revision());
    }

    private void follow(Subscription subscription, long position) {
        if (position < log.last()) {
            subscription.changed(position + 1);
        }
        subscription.wake();
    }

    /** Closes all watches with the given cause, and closes new watches likewise until {@link #goOn} is called. */
    public void endAll(RuntimeException cause) {
        enqueue(() -> {
            ended = cause;
            subscriptions.all().forEach(each -> each.end(cause));
            notifyListeners();
        });
    }

    /** Accepts new watches again after {@link #endAll}. */
    public void goOn() {
        enqueue(() -> {
            ended = null;
            notifyListeners();
        });
    }

    /** Returns read-only access to the retained changes. */
    public ChangeHistory history() {
        return new ChangeHistory(log);
    }

    /** Returns the number of open watches. */
    public int open() {
        return open.size();
    }

    /** Returns the lag of the slowest watcher at the last tick, in revisions. */
    public long worstLag() {
        return worstLag;
    }

    /** Returns the counters of watch activity. */
    public WatchCounts counts() {
        return counts;
    }

    private void onEnd(String caller, Subscription subscription) {
        open.remove(caller, subscription);
        enqueue(() -> subscriptions.remove(subscription));
    }
}
