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
 * All watches of a node. It hears of every change set in the order of the revisions, keeps it, and wakes the subscriptions whose
 * services it touches.
 *
 * <p>Who watches what, and what is appended, is the business of one thread, so that a watch that begins misses nothing and hears of
 * nothing twice. That thread only marks and wakes; the subscriptions run on the threads of a pool. While that thread
 * is idle, a small change with few watchers is marked by the thread that reports it, which saves a hand-off.
 *
 * <p>Thread-safe; nothing blocks.
 */
public final class WatchHub {
    /** The most changes and subscriptions, together, that the thread of apply marks itself. */
    static final int MAX_INLINE_MARKS = 32;

    private final ChangeLog log;
    private final WatchLimits limits;
    private final Supplier<CatalogView> current;
    private final Executor thread;
    private final Executor pool;
    private final FairShare<Subscription> open;
    private final Subscriptions subscriptions = new Subscriptions();
    private final WatchCounts counts = new WatchCounts();
    /** Held by the thread that marks. */
    private final Lock marking = new ReentrantLock();

    /** Tasks of {@link #thread} that are queued or running. A change must not overtake them. */
    private final AtomicInteger tasks = new AtomicInteger();

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile long worstLag;
    private long reviewedAtRevision;
    private @Nullable RuntimeException ended;

    /**
     * A hub without watches.
     *
     * @param current the newest state, at least as new as what {@link #changed} was told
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

    /** Commands changed the catalog, in this order, and the state with it is published. */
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
        // By service: one command may change thousands of instances of the same.
        changes.changes().stream()
                .map(change -> change.key().service())
                .distinct()
                .flatMap(service -> subscriptions.of(service).stream())
                .forEach(each -> each.changed(changes.revision()));
    }

    /** The state was replaced by one of another node, or was read from the disk: what led to it is not known. */
    public void restored(CatalogView view) {
        enqueue(() -> {
            log.reset(view.image().revision());
            subscriptions.all().forEach(each -> each.replace(view, Reason.STATE_REPLACED));
            notifyListeners();
        });
    }

    /**
     * Calls the listener after the {@link #history} has grown or was reset, and after {@link #endAll} and {@link #goOn}. It must not
     * block or throw.
     */
    public void addListener(Runnable listener) {
        listeners.add(listener);
    }

    private void notifyListeners() {
        listeners.forEach(Runnable::run);
    }

    /** Once a second: tells the quiet how far they are, and gives up who is too far behind. */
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
     * Begins a watch.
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
            return; // displaced before it began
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
            subscription.bookmark(Math.max(resume.revision(), log.last())); // it wants to know that it has begun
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

    /** Ends every watch, and every one that is begun until {@link #goOn}. */
    public void endAll(RuntimeException cause) {
        enqueue(() -> {
            ended = cause;
            subscriptions.all().forEach(each -> each.end(cause));
            notifyListeners();
        });
    }

    /** Watches may begin again. */
    public void goOn() {
        enqueue(() -> {
            ended = null;
            notifyListeners();
        });
    }

    /** The changes that are kept, for whoever was not there. */
    public ChangeHistory history() {
        return new ChangeHistory(log);
    }

    /** How many watches are open. */
    public int open() {
        return open.size();
    }

    /** By how many revisions the reader that is furthest behind was behind at the last tick. */
    public long worstLag() {
        return worstLag;
    }

    /** What the watches have come to. */
    public WatchCounts counts() {
        return counts;
    }

    private void onEnd(String caller, Subscription subscription) {
        open.remove(caller, subscription);
        enqueue(() -> subscriptions.remove(subscription));
    }
}
