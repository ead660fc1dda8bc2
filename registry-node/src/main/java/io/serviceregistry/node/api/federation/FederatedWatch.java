package io.serviceregistry.node.api.federation;

import io.serviceregistry.node.api.operation.WatchParameters.ResumePoint;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.watch.WatchEvent;
import io.serviceregistry.node.watch.WatchHandle;
import io.serviceregistry.node.watch.WatchMessage;
import io.serviceregistry.node.watch.WatchMessage.Bookmark;
import io.serviceregistry.node.watch.WatchMessage.Changes;
import io.serviceregistry.node.watch.WatchMessage.Resync;
import io.serviceregistry.node.watch.WatchMessage.Synced;
import io.serviceregistry.node.watch.WatchSink;
import io.serviceregistry.node.watch.WatchSlotOwner;
import io.serviceregistry.node.watch.WatchStartPoint;
import io.serviceregistry.node.watch.WatchStartPoint.Resume;
import io.serviceregistry.node.watch.WatchSubscription;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A watch of a mirror, or with failover. It relays an ordinary subscription to one {@link CatalogEpoch}, and replaces that subscription,
 * with a resync, if the mirror is reset or another cluster is chosen.
 *
 * <p>A watcher applies a snapshot or a batch of changes only when its last message arrives. That message is withheld if the target has
 * changed, or if it could leave a watcher with failover without a healthy instance although the target now has one.
 *
 * <p>Thread-safe. Messages are relayed under this object's lock, which the methods that other components call do not take.
 */
final class FederatedWatch implements WatchHandle, WatchSlotOwner {
    private static final Logger LOG = LoggerFactory.getLogger(FederatedWatch.class);

    /** A resume point that precedes every view, and so forces a resync. */
    private static final Resume RESYNC = new Resume(-1, false);

    private final FederatedWatchRequest request;
    private final FederatedWatchSink sink;
    private final Executor pool;
    private final Duration staleAfter;
    private final Clock clock;
    private final long startNanos;

    private final AtomicBoolean recheckPending = new AtomicBoolean();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private volatile @Nullable RuntimeException closeCause;
    private volatile @Nullable Relay relay;

    // Guarded by this.
    /** The requested resume point, until the catalog has reached it or the watcher has been sent something else. */
    private @Nullable ResumePoint resume;
    /** The remote of the watcher's last complete state, which is empty for the local cluster, or null if it is not known. */
    private @Nullable String deliveredRemote;

    private boolean watcherHasState;

    /** When the latest target was requested, counted from the start of this watch. The first target is older than the watch. */
    private long targetElapsedMillis;

    FederatedWatch(
            FederatedWatchRequest request,
            Optional<ResumePoint> resume,
            FederatedWatchSink sink,
            Executor pool,
            Duration staleAfter,
            Clock clock) {
        this.request = request;
        this.resume = resume.orElse(null);
        this.watcherHasState = resume.isPresent();
        this.sink = sink;
        this.pool = pool;
        this.staleAfter = staleAfter;
        this.clock = clock;
        this.startNanos = clock.monotonicNanos();
    }

    String namespace() {
        return request.filter().namespace();
    }

    Optional<ServiceKey> failoverService() {
        return request.failover().map(FailoverQuery::service);
    }

    /** Starts following a target. {@code onClose} runs once, when the watch is closed or cancelled. */
    synchronized void start(WatchTarget target, Runnable onClose) {
        var unused = closed.thenRun(onClose);
        if (relay == null && !closed.isDone()) {
            follow(target);
        }
        recheck(); // the target may have changed before this watch was indexed
    }

    /** Schedules a check of the watcher's permissions and of the target. */
    void recheck() {
        if (recheckPending.compareAndSet(false, true)) {
            pool.execute(this::check);
        }
    }

    @Override
    public void wake() {
        Relay current = relay;
        WatchSubscription subscription = current == null ? null : current.subscription;
        if (subscription != null) {
            subscription.wake();
        }
    }

    @Override
    public void cancel() {
        closed.complete(null);
        cancelRelay();
    }

    @Override
    public void end(RuntimeException cause) {
        closeCause = cause;
        recheck();
    }

    private synchronized void check() {
        recheckPending.set(false);
        if (closed.isDone()) {
            return;
        }
        Optional<RuntimeException> cause = Optional.ofNullable(closeCause).or(request::findDenial);
        if (cause.isPresent()) {
            finish(cause.get());
            return;
        }
        Relay current = relay;
        ResumePoint point = resume;
        findTarget()
                .filter(target -> current == null
                        || target.epoch() != current.epoch
                        || (current.resumed && point != null && !canResume(target, point)))
                .ifPresent(this::follow);
    }

    /** Returns the current target, or closes the watch with the error that a new watch would get. */
    private Optional<WatchTarget> findTarget() {
        targetElapsedMillis = TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos() - startNanos);
        try {
            return Optional.of(request.targets().get());
        } catch (RuntimeException e) {
            finish(e);
            return Optional.empty();
        }
    }

    private void follow(WatchTarget target) {
        cancelRelay();
        CatalogEpoch epoch = target.epoch();
        Relay next = new Relay(target);
        Optional<Resume> from = watcherHasState ? Optional.of(RESYNC) : Optional.empty();
        ResumePoint point = resume;
        if (point != null && canResume(target, point)) {
            from = Optional.of(new Resume(point.revision(), true));
            next.resumed = true;
            next.healthyAtLeast = isCurrentAt(target, point.revision()) ? target.healthy() : 0;
        }
        relay = next;
        sink.setSource(target.from(), 0);
        WatchSubscription subscription = epoch.hub()
                .attach(
                        new WatchStartPoint(target.from().view(), from, request),
                        reason(epoch),
                        request.filter(),
                        next);
        next.subscription = subscription;
        if (next.isCurrent()) {
            subscription.wake(); // the watcher may have become ready before the field was set
        } else {
            subscription.cancel();
        }
    }

    private Resync.Reason reason(CatalogEpoch next) {
        ResumePoint point = resume;
        if (point != null && request.failover().isEmpty()) {
            return next.hasIdsOf(point) ? Resync.Reason.STATE_REPLACED : Resync.Reason.OTHER_CLUSTER;
        }
        return request.failover().isEmpty() || next.remoteName().equals(deliveredRemote)
                ? Resync.Reason.STATE_REPLACED
                : Resync.Reason.FAILOVER;
    }

    /** Returns false also if the target was confirmed after this watch started, and still lacks the revision: it was rolled back. */
    private boolean canResume(WatchTarget target, ResumePoint point) {
        boolean missing = target.revision() < point.revision()
                && target.from().ageMillis().orElse(Long.MAX_VALUE) < targetElapsedMillis;
        return !missing && request.canResume(target, point);
    }

    /** Returns true if the target shows the service of a watch with failover as it was at a revision. */
    private boolean isCurrentAt(WatchTarget target, long revision) {
        return target.revision() >= revision
                && failoverService()
                        .filter(service -> target.from().view().modifiedRevision(service) <= revision)
                        .isPresent();
    }

    private void cancelRelay() {
        Relay current = relay;
        WatchSubscription subscription = current == null ? null : current.subscription;
        if (subscription != null) {
            subscription.cancel();
        }
    }

    private void finish(RuntimeException cause) {
        if (closed.complete(null)) {
            cancelRelay();
            relay = null; // the call of a stalled watcher stays alive, and must not retain old state
            try {
                sink.end(cause);
            } catch (RuntimeException e) {
                LOG.error("Failed to notify a watcher that its watch was closed", e);
            }
        }
    }

    /** Passes the messages of one subscription to the watcher, until another relay replaces it. */
    private final class Relay implements WatchSink {
        final CatalogEpoch epoch;
        volatile @Nullable WatchSubscription subscription;

        /** A lower bound on the number of healthy instances that the watcher has once it applies the messages so far. */
        int healthyAtLeast;

        /** True if the subscription continues from the requested resume point, without a snapshot. */
        boolean resumed;

        /** The age of a state that is no newer than any later snapshot of this subscription. */
        private RecordedAge recordedAge;

        Relay(WatchTarget target) {
            this.epoch = target.epoch();
            this.recordedAge = RecordedAge.of(target.from(), clock);
        }

        boolean isCurrent() {
            return relay == this && !closed.isDone();
        }

        @Override
        public boolean isReady() {
            synchronized (FederatedWatch.this) {
                return isCurrent() && sink.isReady();
            }
        }

        @Override
        public boolean tryReserve(long bytes, Runnable onGrant) {
            synchronized (FederatedWatch.this) {
                return isCurrent() && sink.tryReserve(bytes, FederatedWatch.this::wake);
            }
        }

        @Override
        public void send(WatchMessage message) {
            synchronized (FederatedWatch.this) {
                if (isCurrent() && admit(message)) {
                    watcherHasState = true;
                    resume = message instanceof Bookmark ? resume : null;
                    sink.send(message);
                }
            }
        }

        @Override
        public void end(RuntimeException cause) {
            synchronized (FederatedWatch.this) {
                if (isCurrent()) {
                    finish(cause);
                }
            }
        }

        /** Returns true if the message may be sent. Otherwise the watch has been closed, or continues with another relay. */
        private boolean admit(WatchMessage message) {
            if (message instanceof Changes changes) {
                changes.events().forEach(this::count);
                return (changes.continues() && resume == null) || complete(message, changes.toRevision());
            }
            if (message instanceof Synced synced) {
                healthyAtLeast = request.failover()
                        .map(query ->
                                query.count(epoch.remoteName(), synced.view()).healthy())
                        .orElse(0);
                return complete(message, synced.view().image().revision());
            }
            return !(message instanceof Bookmark bookmark) || complete(message, bookmark.revision());
        }

        /** An expired instance may have counted as healthy through self-preservation, which the event does not report. */
        private void count(WatchEvent event) {
            EffectiveStatus before = event.kind() == WatchEvent.Kind.JOINED ? null : event.previousStatus();
            if (before != null && (before.healthy() || before == EffectiveStatus.LAPSED)) {
                healthyAtLeast = Math.max(0, healthyAtLeast - 1);
            }
            InstanceView after = event.instance();
            if (after != null && after.isOffered()) {
                healthyAtLeast++;
            }
        }

        /** Decides on a message that takes the watcher to a revision. */
        private boolean complete(WatchMessage message, long revision) {
            WatchTarget target = findTarget().orElse(null);
            if (target == null) {
                return false;
            }
            ResumePoint point = resume;
            boolean resumable = point == null || canResume(target, point);
            boolean partial = message instanceof Changes changes && changes.continues();
            if (!partial && target.epoch() == epoch && isCurrentAt(target, revision)) {
                healthyAtLeast = target.healthy();
            }
            boolean outdated =
                    !partial && !(message instanceof Bookmark) && healthyAtLeast == 0 && target.healthy() > 0;
            if (target.epoch() != epoch || !resumable || outdated) {
                resume = outdated ? null : resume;
                deliveredRemote = outdated && point != null && resumable ? epoch.remoteName() : deliveredRemote;
                follow(target);
                return false;
            }
            if (point != null && target.revision() >= point.revision()) {
                resume = null;
            }
            deliveredRemote = epoch.remoteName();
            if (!partial && revision >= target.revision()) {
                recordedAge = RecordedAge.of(target.from(), clock);
            }
            AuthorizedReadView source = message instanceof Synced synced && !target.hasContentOf(synced.view())
                    ? recordedAge.applyTo(target.from(), staleAfter, clock)
                    : target.from();
            sink.setSource(source, epoch.tag(revision, request.visibility()));
            return true;
        }
    }
}
