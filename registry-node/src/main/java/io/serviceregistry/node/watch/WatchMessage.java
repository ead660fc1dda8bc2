package io.serviceregistry.node.watch;

import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.List;
import java.util.function.Predicate;

/** A message that a watch sends to its watcher. */
public sealed interface WatchMessage {
    /** One chunk of a snapshot: matching instances in key order, from the state that the following {@link Synced} identifies. */
    record Snapshot(List<InstanceView> instances) implements WatchMessage {}

    /**
     * Marks the end of a snapshot. The preceding chunks contain all matching instances.
     *
     * @param visible tests whether the watcher may learn that a service of the view exists
     */
    record Synced(CatalogView view, Predicate<ServiceKey> visible) implements WatchMessage {}

    /**
     * The matching changes between two revisions.
     *
     * @param fromRevision a revision for which the watcher has all matching instances
     * @param toRevision the watcher's revision after it applies the events
     * @param coalesced true if there is one net event per instance, false if every change is listed in order
     * @param continues true if the batch continues in the next message; the watcher must apply its messages together
     */
    record Changes(long fromRevision, long toRevision, boolean coalesced, boolean continues, List<WatchEvent> events)
            implements WatchMessage {}

    /**
     * A progress notification: the watcher has the matching instances of {@code revision}.
     *
     * @param fromRevision no matching instance changed after this revision. Like that of {@link Changes}, it is the watcher's revision
     *     unless coalesced changes have since cancelled each other
     * @param shared the bookmarks of other watches of the same {@linkplain BookmarkSharing group}
     */
    record Bookmark(long fromRevision, long revision, List<Shared> shared) implements WatchMessage {
        public Bookmark(long fromRevision, long revision) {
            this(fromRevision, revision, List.of());
        }

        /** The bookmark of another watch, which is valid after exactly {@code messagesSent} messages of that watch. */
        public record Shared(long watchId, long messagesSent, long fromRevision, long revision) {}
    }

    /** Announces a snapshot that replaces the watcher's state, because that state cannot be updated incrementally. */
    record Resync(Reason reason) implements WatchMessage {
        public enum Reason {
            /** The changes after the watcher's revision are no longer retained. */
            HISTORY_GONE,
            /** This node installed a snapshot from another node, and so lacks the intermediate changes. */
            STATE_REPLACED,
            /** The watcher's revision belongs to a different cluster. */
            OTHER_CLUSTER,
            /** A watch with failover continues in another cluster. */
            FAILOVER
        }
    }
}
