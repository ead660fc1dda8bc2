package io.serviceregistry.node.mirror;

import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.ChangeFeed;
import io.serviceregistry.node.feed.CoalescedRevisions;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * This node's copy of one namespace of one remote cluster. Reads are thread-safe and non-blocking. The same object serves until the
 * remote or the namespace is removed, also if the other settings of the link change.
 *
 * <p>The {@link #feed} differs from that of the local catalog:
 *
 * <ul>
 *   <li>Its revisions are those of the remote, and have gaps. There is one change set for each revision that changed an instance of the
 *       namespace, except where a change set has the event {@link CoalescedRevisions}.
 *   <li>The view's revision also advances without a change set; see {@link MirrorView#changedRevision}.
 *   <li>Every snapshot is a reset, including the first. So is the removal of instances that were retained after the remote lost its
 *       data, and of all instances after it has denied access. After a reset, the revision may be the same or lower, and the cluster id and bootstrap id may differ.
 * </ul>
 */
public final class NamespaceMirror {
    private static final CatalogView EMPTY = new CatalogView(StateImage.empty());

    private final String remoteName;
    private final String namespace;
    private final long staleAfterNanos;
    private final Clock clock;
    private final Runnable onChange;
    private final ChangeFeed feed = new ChangeFeed(this::latestView);

    private volatile @Nullable Published published;
    private volatile LinkStatus link = LinkStatus.NONE;
    private volatile boolean removed;

    /** The content, and the monotonic time at which it is known to have included every change that the remote had acknowledged. */
    private record Published(MirrorView content, OptionalLong confirmedAtNanos) {}

    /** The state of the mirror's connection; see {@link MirrorReport}. */
    public record LinkStatus(
            String address, @Nullable LinkFailure failure, OptionalLong roundTripMillis, long snapshots) {
        static final LinkStatus NONE = new LinkStatus("", null, OptionalLong.empty(), 0);
    }

    NamespaceMirror(String remoteName, String namespace, Duration staleAfter, Clock clock, Runnable onChange) {
        this.remoteName = remoteName;
        this.namespace = namespace;
        this.staleAfterNanos = staleAfter.toNanos();
        this.clock = clock;
        this.onChange = onChange;
    }

    public String remoteName() {
        return remoteName;
    }

    public String namespace() {
        return namespace;
    }

    /** Returns the latest content with its current age, or empty if the mirror has never been synchronized or was removed. */
    public Optional<MirrorView> current() {
        Published now = published;
        if (now == null || removed) {
            return Optional.empty();
        }
        MirrorView latest = now.content();
        OptionalLong confirmedAt = now.confirmedAtNanos();
        if (confirmedAt.isEmpty()) {
            return Optional.of(latest);
        }
        long ageNanos = clock.monotonicNanos() - confirmedAt.getAsLong();
        return Optional.of(new MirrorView(
                latest.view(),
                latest.clusterId(),
                OptionalLong.of(TimeUnit.NANOSECONDS.toMillis(ageNanos + 999_999)),
                ageNanos > staleAfterNanos,
                latest.changedRevision(),
                latest.firstResumableRevision()));
    }

    /** Returns the changes of the mirror. A subscriber that is reset before the first synchronization gets an empty view at revision 0. */
    public ChangeFeed feed() {
        return feed;
    }

    /** Returns true if the mirror was removed, which is final. The listeners of the {@link MirrorSet} run after the removal. */
    public boolean isRemoved() {
        return removed;
    }

    /** Sets the state of the connection that the mirror's status reports. */
    public void setLinkStatus(LinkStatus status) {
        link = status;
    }

    /** Runs the listeners of the {@link MirrorSet}, after the mirror has become fresh or stale. */
    public void notifyListeners() {
        onChange.run();
    }

    /**
     * Replaces the content, and resets the feed. The new age applies only after the reset, because the subscribers of the feed serve the
     * previous content until then.
     */
    void replace(CatalogView view, String clusterId, long firstResumableRevision, OptionalLong confirmedAtNanos) {
        OptionalLong duringReset =
                published == null || confirmedAtNanos.isEmpty() ? confirmedAtNanos : confirmedAtNanos();
        published = new Published(
                new MirrorView(
                        view,
                        clusterId,
                        OptionalLong.empty(),
                        true,
                        view.image().revision(),
                        firstResumableRevision),
                duringReset);
        feed.reset();
        confirmedAtNanos.ifPresent(this::confirm);
        onChange.run();
    }

    /** Advances the content by the given change sets, of which there may be none. */
    void advance(CatalogView view, List<ChangeSet> changes, long firstResumableRevision) {
        Published before = Objects.requireNonNull(published);
        long changed = changes.isEmpty()
                ? before.content().changedRevision()
                : changes.get(changes.size() - 1).revision();
        published = new Published(
                new MirrorView(
                        view,
                        before.content().clusterId(),
                        OptionalLong.empty(),
                        true,
                        changed,
                        firstResumableRevision),
                before.confirmedAtNanos());
        feed.publish(changes);
    }

    /** Records that the content includes every change that the remote had acknowledged at the given time. */
    void confirm(long atNanos) {
        published = new Published(Objects.requireNonNull(published).content(), OptionalLong.of(atNanos));
    }

    OptionalLong confirmedAtNanos() {
        Published now = published;
        return now == null ? OptionalLong.empty() : now.confirmedAtNanos();
    }

    MirrorReport report() {
        Optional<MirrorView> now = current();
        LinkStatus status = link;
        return new MirrorReport(
                remoteName,
                namespace,
                now.map(it -> it.stale() ? MirrorReport.State.STALE : MirrorReport.State.FRESH)
                        .orElse(MirrorReport.State.SYNCING),
                now.map(MirrorView::clusterId).orElse(""),
                latestView().image().revision(),
                now.map(MirrorView::ageMillis).orElse(OptionalLong.empty()),
                latestView().size(),
                status.address(),
                status.failure(),
                status.roundTripMillis(),
                status.snapshots());
    }

    void remove() {
        removed = true;
    }

    private CatalogView latestView() {
        Published now = published;
        return now == null ? EMPTY : now.content().view();
    }
}
