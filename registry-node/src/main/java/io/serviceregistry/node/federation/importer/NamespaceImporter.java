package io.serviceregistry.node.federation.importer;

import io.serviceregistry.internal.ExponentialDelay;
import io.serviceregistry.node.mirror.LinkFailure;
import io.serviceregistry.node.mirror.MirrorCheckpoint;
import io.serviceregistry.node.mirror.MirrorContent;
import io.serviceregistry.node.mirror.MirrorQuota;
import io.serviceregistry.node.mirror.MirrorView;
import io.serviceregistry.node.mirror.MirrorWriter;
import io.serviceregistry.node.mirror.NamespaceMirror;
import io.serviceregistry.node.mirror.RemotePosition;
import java.util.EnumSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one mirror up to date: loads its file, runs one {@link WatchSession} after another with backoff, and reports each change of its
 * state. Confined to the thread of the links.
 */
final class NamespaceImporter {
    private static final Logger LOG = LoggerFactory.getLogger(NamespaceImporter.class);

    private static final long MIN_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Maximum delay after the mirror has rejected the remote's data, as a multiple of the stale limit, which is the first delay. */
    private static final int MAX_REJECTION_BACKOFF = 10;

    /** Interval for removing retained instances. Each removal resets the mirror's watches, so they are removed in groups. */
    private static final long RETENTION_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final NamespaceMirror mirror;
    private final LinkContext context;
    private final MirrorQuota.Share quota;
    private final MirrorWriter writer;
    private final WatchStreamApplier applier;
    private final MirrorFiles.Slot file;
    private final Set<LinkFailure.Kind> loggedKinds = EnumSet.noneOf(LinkFailure.Kind.class);

    private RemoteLink link;
    private @Nullable WatchSession session;
    private Future<?> retry = CompletableFuture.completedFuture(null);
    private boolean loaded;
    private boolean stopped;
    private int failedSessions;
    private int rejections;
    private int readsInSession;

    private @Nullable LinkFailure failure;
    private OptionalLong roundTripMillis = OptionalLong.empty();

    /** When the remote first denied access since the last successful read, or empty if it has not. */
    private OptionalLong deniedSinceNanos = OptionalLong.empty();

    private boolean fresh;
    private boolean staleCheckScheduled;
    private boolean retentionScheduled;

    NamespaceImporter(
            NamespaceMirror mirror, RemoteLink link, LinkContext context, MirrorQuota quotas, MirrorFiles files) {
        this.mirror = mirror;
        this.link = link;
        this.context = context;
        this.quota = quotas.newShare(mirror.remoteName());
        this.writer = new MirrorWriter(mirror, quota, context.clock());
        this.applier = new WatchStreamApplier(mirror.namespace(), writer);
        this.file = files.slot(mirror, writer::checkpoint);
        quota.setRemoteLimit(link.remote().maxInstances());
    }

    /** Loads the mirror's file, and then starts the import. */
    void start() {
        file.load(quota, saved -> context.execute(() -> onLoaded(saved)));
    }

    /** Continues the import with new settings, and keeps the content. */
    void use(RemoteLink newLink) {
        if (!newLink.equals(link)) {
            cancelSession();
            link = newLink;
            quota.setRemoteLimit(link.remote().maxInstances());
            failedSessions = 0;
            rejections = 0;
            connect();
            publishStatus();
        }
    }

    void stop() {
        stopped = true;
        cancelSession();
        quota.shrinkTo(MirrorContent.EMPTY);
    }

    /** Called after a successful read. The backoff restarts only once a session has lasted, so that repeated failures slow down. */
    void onRead(long roundTripNanos) {
        roundTripMillis = OptionalLong.of(TimeUnit.NANOSECONDS.toMillis(roundTripNanos));
        deniedSinceNanos = OptionalLong.empty();
        if (++readsInSession > 1 && applier.isFollowing()) {
            failedSessions = 0;
            rejections = 0;
        }
        onProgress();
    }

    /** Called after the session may have changed the mirror. */
    void onProgress() {
        if (failure != null && applier.isFollowing()) {
            failure = null;
            LOG.info("The {} follows its remote again", this);
        }
        publishStatus();
        checkFreshness();
        scheduleRetention();
        file.saveLater(applier.snapshots());
    }

    /** See {@link WatchSession#end}. */
    void onSessionEnd(@Nullable LinkFailure cause, boolean rejectedData) {
        session = null;
        if (cause != null) {
            logFailure(cause);
            failure = cause;
        }
        publishStatus();
        long staleAfterNanos = context.staleAfter().toNanos();
        long delayNanos = rejectedData
                ? backoff(staleAfterNanos, rejections++, MAX_REJECTION_BACKOFF * staleAfterNanos)
                : backoff(MIN_BACKOFF_NANOS, failedSessions++, context.readIntervalNanos());
        retry = context.schedule(this::connect, delayNanos);
    }

    /**
     * Called after a session has ended because the remote node at the given position denied access. Empties the mirror once that has lasted
     * for the stale limit, which leaves time to correct a mistake. The denial of another cluster, or of one that is behind the mirror, does
     * not count: that remote has lost its data, so its denial is not a revocation.
     */
    void onDenied(RemotePosition by) {
        MirrorCheckpoint known = writer.checkpoint().orElse(null);
        if (known == null
                || known.content().size() == 0
                || !known.position().isSameCluster(by)
                || by.revision() < known.position().revision()) {
            return;
        }
        long nowNanos = context.clock().monotonicNanos();
        if (deniedSinceNanos.isEmpty()) {
            deniedSinceNanos = OptionalLong.of(nowNanos);
        } else if (nowNanos - deniedSinceNanos.getAsLong()
                >= context.staleAfter().toNanos()) {
            LOG.warn(
                    "Removing all {} instances from the {}, because the remote has denied access for {} s",
                    known.content().size(),
                    this,
                    TimeUnit.NANOSECONDS.toSeconds(nowNanos - deniedSinceNanos.getAsLong()));
            writer.clear();
            file.saveSoon();
        }
    }

    @Override
    public String toString() {
        return "mirror of the namespace " + mirror.namespace() + " of " + mirror.remoteName();
    }

    /** Logs a failure. During an outage each kind is logged once, although the addresses of a remote may fail in different ways. */
    private void logFailure(LinkFailure cause) {
        if (failure == null) {
            loggedKinds.clear();
        }
        if (loggedKinds.add(cause.kind())) {
            LOG.warn("The {} cannot follow its remote: {}", this, cause.message());
        }
    }

    private void onLoaded(Optional<MirrorCheckpoint> saved) {
        loaded = true;
        if (stopped) {
            quota.shrinkTo(MirrorContent.EMPTY);
            return;
        }
        saved.ifPresent(writer::restore);
        scheduleRetention();
        connect();
    }

    private void connect() {
        if (loaded && !stopped) {
            readsInSession = 0;
            WatchSession next = new WatchSession(this, mirror.namespace(), link, applier, context);
            session = next;
            next.start();
        }
    }

    private void cancelSession() {
        retry.cancel(false);
        if (session != null) {
            session.cancel();
            session = null;
        }
    }

    private long backoff(long firstNanos, int failures, long maxNanos) {
        long limit = ExponentialDelay.nanos(firstNanos, failures, maxNanos);
        return (long) (limit * context.random().nextDouble(0.5, 1));
    }

    private void publishStatus() {
        mirror.setLinkStatus(new NamespaceMirror.LinkStatus(
                session == null ? "" : session.followedAddress(), failure, roundTripMillis, applier.snapshots()));
    }

    /** Notifies the listeners if the mirror has become fresh or stale, and checks again when it could next become stale. */
    private void checkFreshness() {
        MirrorView view = mirror.current().orElse(null);
        if (view == null || stopped) {
            return;
        }
        if (fresh == view.stale()) {
            fresh = !view.stale();
            if (fresh) {
                LOG.info("The {} is fresh, with {} instances", this, view.view().size());
            } else {
                LOG.warn("The {} is stale, and is still served", this);
            }
            mirror.notifyListeners();
        }
        if (fresh && !staleCheckScheduled) {
            staleCheckScheduled = true;
            long remainingMillis =
                    context.staleAfter().toMillis() - view.ageMillis().orElse(0) + 1;
            var unused = context.schedule(
                    () -> {
                        staleCheckScheduled = false;
                        checkFreshness();
                    },
                    TimeUnit.MILLISECONDS.toNanos(remainingMillis));
        }
    }

    private void scheduleRetention() {
        if (retentionScheduled
                || writer.checkpoint()
                        .map(now -> now.retainedUntilNanos().isEmpty())
                        .orElse(true)) {
            return;
        }
        retentionScheduled = true;
        var unused = context.schedule(this::removeExpiredRetained, RETENTION_INTERVAL_NANOS);
    }

    private void removeExpiredRetained() {
        retentionScheduled = false;
        if (stopped) {
            return;
        }
        if (!applier.isInBatch()) {
            writer.removeExpiredRetained();
            file.saveLater(applier.snapshots());
        }
        scheduleRetention();
    }
}
