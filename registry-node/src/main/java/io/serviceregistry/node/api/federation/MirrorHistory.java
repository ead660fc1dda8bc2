package io.serviceregistry.node.api.federation;

import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.ChangeSubscriber;
import io.serviceregistry.node.mirror.CoalescedRevisions;
import io.serviceregistry.node.mirror.MirrorView;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.watch.WatchHub;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Follows the feed of a mirror, and retains its recent changes in the hub of the current {@link CatalogEpoch}. Thread-safe. */
final class MirrorHistory implements ChangeSubscriber {
    private static final CatalogView EMPTY = new CatalogView(StateImage.empty());

    private final MirrorHandle mirror;
    private final WatchHub localHub;
    private final IntSupplier mirrors;
    private final FederatedWatchIndex watches;
    private final ViewPublisher views;

    private volatile CatalogEpoch epoch;

    // Guarded by this.
    private AtomicReference<CatalogView> epochView = new AtomicReference<>(EMPTY);

    /** @param mirrors supplies the number of mirrors on this node */
    MirrorHistory(MirrorHandle mirror, WatchHub localHub, IntSupplier mirrors, FederatedWatchIndex watches) {
        this.mirror = mirror;
        this.localHub = localHub;
        this.mirrors = mirrors;
        this.watches = watches;
        this.views = new ViewPublisher(EMPTY, localHub.pool());
        this.epoch = newEpoch("", CatalogEpoch.NONE);
    }

    /** Returns the current epoch. Its cluster id is empty until the mirror is first synchronized. */
    CatalogEpoch epoch() {
        return epoch;
    }

    /** Returns the views of all epochs, for reads that wait for a revision. */
    ViewPublisher views() {
        return views;
    }

    @Override
    public void onChanges(List<ChangeSet> changes, CatalogView view) {
        append(changes, view);
        watches.onChanges(changes);
    }

    private synchronized void append(List<ChangeSet> changes, CatalogView view) {
        long reached = epoch.view().image().revision();
        List<ChangeSet> unseen =
                changes.stream().filter(set -> set.revision() > reached).toList();
        if (unseen.isEmpty()) {
            return;
        }
        for (ChangeSet set : unseen) {
            set.events(CoalescedRevisions.class)
                    .forEach(range -> epoch.addCoalesced(range.fromRevision(), set.revision()));
        }
        // The view may be ahead of the last change set, and the hub must not remain behind it.
        long revision = view.image().revision();
        if (revision > unseen.get(unseen.size() - 1).revision()) {
            unseen = Stream.concat(unseen.stream(), Stream.of(noChange(view))).toList();
        }
        epochView.set(view);
        epoch.hub().onChanges(unseen, view);
        views.publish(view);
    }

    /** Adopts a later revision of the same content, which the feed does not report. */
    void catchUp(MirrorView now) {
        if (now.view().image().revision() > epoch.view().image().revision()) {
            advanceIfUnchanged(now);
        }
    }

    @SuppressWarnings("ReferenceEquality") // other content may be a reset that has not been delivered yet
    private synchronized void advanceIfUnchanged(MirrorView now) {
        StateImage known = epoch.view().image();
        if (now.changedRevision() <= known.revision()
                && now.view().image().services() == known.services()
                && now.view().bootstrapId() == known.bootstrapId()) {
            append(List.of(noChange(now.view())), now.view());
        }
    }

    private static ChangeSet noChange(CatalogView view) {
        return new ChangeSet(view.image().revision(), view.image().timeMillis(), List.of());
    }

    @Override
    public void onReset(CatalogView view) {
        mirror.current().get().ifPresent(this::startEpoch);
        watches.recheck(mirror.namespace());
    }

    @SuppressWarnings("ReferenceEquality")
    private synchronized void startEpoch(MirrorView now) {
        CatalogView before = epoch.view();
        if (now.view() == before) {
            return; // the initial reset has already seen this one
        }
        long ambiguous = now.firstResumableRevision() > now.view().image().revision()
                ? now.firstResumableRevision() - 1
                : CatalogEpoch.NONE;
        if (now.clusterId().equals(epoch.clusterId()) && now.view().bootstrapId() == before.bootstrapId()) {
            long reached = before.image().revision();
            if (now.view().image().revision() <= reached) {
                ambiguous = Math.max(ambiguous, reached);
            }
            // An epoch with retained instances is ambiguous without end, but that does not carry over.
            if (epoch.ambiguousThrough() < Long.MAX_VALUE - 1) {
                ambiguous = Math.max(ambiguous, epoch.ambiguousThrough());
            }
        }
        epochView = new AtomicReference<>(now.view());
        epoch = newEpoch(now.clusterId(), ambiguous);
        views.publish(now.view());
    }

    private CatalogEpoch newEpoch(String clusterId, long ambiguousThrough) {
        Supplier<CatalogView> view = epochView::get;
        return new CatalogEpoch(
                mirror.remoteName(), clusterId, localHub.forMirror(view, mirrors), view, ambiguousThrough);
    }
}
