package io.serviceregistry.node.api.federation;

import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.ChangeSubscriber;
import io.serviceregistry.node.feed.CoalescedRevisions;
import io.serviceregistry.node.mirror.MirrorView;
import io.serviceregistry.node.mirror.NamespaceMirror;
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

    private final NamespaceMirror mirror;
    private final WatchHub localHub;
    private final IntSupplier mirrors;
    private final FederatedWatchIndex watches;
    private final ViewPublisher views;

    private volatile CatalogEpoch epoch;

    // Guarded by this.
    private AtomicReference<CatalogView> epochView = new AtomicReference<>(EMPTY);

    /** The highest revision that the remote had before it went back to a lower one without changing its ids. */
    private long rolledBackFrom = CatalogEpoch.NONE;

    /** @param mirrors supplies the number of mirrors on this node */
    MirrorHistory(NamespaceMirror mirror, WatchHub localHub, IntSupplier mirrors, FederatedWatchIndex watches) {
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
        if (changes.stream().anyMatch(CoalescedRevisions::isIn)) {
            watches.recheck(mirror.namespace()); // a watch may have resumed from inside the range
        }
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
        mirror.current().ifPresent(now -> epoch.limitAmbiguity(ambiguousThrough(now)));
        epochView.set(view);
        epoch.hub().onChanges(unseen, view);
        views.publish(view);
    }

    /** Adopts a later revision of the same content, which the feed does not report. */
    void catchUp(MirrorView now) {
        if (now.view().image().revision() > epoch.view().image().revision()) {
            advanceIfUnchanged();
        }
    }

    @SuppressWarnings("ReferenceEquality") // other content may be a reset that has not been delivered yet
    private synchronized void advanceIfUnchanged() {
        MirrorView now = mirror.current().orElse(null); // read under the lock, so that it does not precede the epoch
        StateImage known = epoch.view().image();
        if (now != null
                && now.changedRevision() <= known.revision()
                && now.view().image().services() == known.services()
                && (known.bootstrapId() == 0 || now.view().bootstrapId() == known.bootstrapId())) {
            append(List.of(noChange(now.view())), now.view());
        }
    }

    private static ChangeSet noChange(CatalogView view) {
        return new ChangeSet(view.image().revision(), view.image().timeMillis(), List.of());
    }

    @Override
    public void onReset(CatalogView view) {
        mirror.current().ifPresent(this::startEpoch);
        watches.recheck(mirror.namespace());
    }

    @SuppressWarnings("ReferenceEquality")
    private synchronized void startEpoch(MirrorView now) {
        CatalogView before = epoch.view();
        if (now.view() == before) {
            return; // the initial reset has already seen this one
        }
        if (!now.clusterId().equals(epoch.clusterId()) || now.view().bootstrapId() != before.bootstrapId()) {
            rolledBackFrom = CatalogEpoch.NONE;
        } else if (now.view().image().revision() < before.image().revision()) {
            rolledBackFrom = Math.max(rolledBackFrom, before.image().revision());
        }
        epochView = new AtomicReference<>(now.view());
        epoch = newEpoch(now.clusterId(), ambiguousThrough(now));
        views.publish(now.view());
    }

    private long ambiguousThrough(MirrorView now) {
        return Math.max(rolledBackFrom, now.firstResumableRevision() - 1);
    }

    private CatalogEpoch newEpoch(String clusterId, long ambiguousThrough) {
        Supplier<CatalogView> view = epochView::get;
        return new CatalogEpoch(
                mirror.remoteName(), clusterId, localHub.forMirror(view, mirrors), view, ambiguousThrough);
    }
}
