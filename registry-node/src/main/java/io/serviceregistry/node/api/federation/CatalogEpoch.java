package io.serviceregistry.node.api.federation;

import io.serviceregistry.node.api.operation.WatchParameters.ResumePoint;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.state.Service;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.watch.WatchHub;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * A part of a catalog's history within which revisions only grow, and each revision identifies the content. The local catalog has one
 * epoch, and a mirror starts a new one with each reset. Thread-safe.
 *
 * <p>An epoch decides whether a watch may resume. A <em>resume tag</em> is a hash of whatever determines a watcher's state besides the
 * revision: the name of the remote, the services that the caller may see and, if the revision is ambiguous, the content at the start of the
 * epoch. Nodes that agree on these compute the same tag.
 */
final class CatalogEpoch {
    /** The value of {@link #ambiguousThrough} if no revision is ambiguous. */
    static final long NONE = -1;

    /** Older ranges are merged, which only causes needless resyncs. They are rare, unless the remote runs an earlier release. */
    private static final int MAX_COALESCED_RANGES = 64;

    private final String remoteName;
    private final String clusterId;
    private final WatchHub hub;
    private final Supplier<CatalogView> views;
    private final long firstRevision;
    private final long contentHash;
    private volatile long ambiguousThrough;

    // Guarded by this.
    /** The start of each coalesced range of revisions, by its end. */
    private final NavigableMap<Long, Long> coalesced = new TreeMap<>();

    private long permissionsRevision;
    private long permissionsChangedAt = NONE;

    /**
     * @param remoteName empty for the local catalog
     * @param ambiguousThrough the highest revision for which a watcher may have received other content than this epoch has
     */
    CatalogEpoch(
            String remoteName, String clusterId, WatchHub hub, Supplier<CatalogView> views, long ambiguousThrough) {
        this.remoteName = remoteName;
        this.clusterId = clusterId;
        this.hub = hub;
        this.views = views;
        this.ambiguousThrough = ambiguousThrough;
        this.firstRevision = views.get().image().revision();
        this.contentHash = firstRevision <= ambiguousThrough ? hash(views.get()) : 0;
    }

    String remoteName() {
        return remoteName;
    }

    String clusterId() {
        return clusterId;
    }

    WatchHub hub() {
        return hub;
    }

    /** Returns the latest view of this epoch, which is at least as new as the changes in its hub. */
    CatalogView view() {
        return views.get();
    }

    /** Lowers the highest ambiguous revision, after the mirror has stopped retaining lost instances. */
    void limitAmbiguity(long revision) {
        ambiguousThrough = Math.min(ambiguousThrough, revision);
    }

    /** Records that the states strictly between two revisions are unknown. */
    synchronized void addCoalesced(long fromRevision, long toRevision) {
        coalesced.put(toRevision, fromRevision);
        if (coalesced.size() > MAX_COALESCED_RANGES) {
            long oldestFrom = coalesced.pollFirstEntry().getValue();
            coalesced.put(coalesced.firstKey(), oldestFrom);
        }
    }

    /** Returns the resume tag of a watcher at a revision. {@code visibility} describes the services that it may see. */
    long tag(long revision, String visibility) {
        long hash = hash(remoteName + '\n' + visibility + (revision <= ambiguousThrough ? "\n" + contentHash : ""));
        return hash >>> 11 | 1; // never 0, and exact as a JavaScript number
    }

    /** Returns true if the resume point has the ids of this epoch's cluster. */
    boolean hasIdsOf(ResumePoint point) {
        return point.clusterId().equals(clusterId)
                && (point.foundingId() == 0 || point.foundingId() == view().bootstrapId());
    }

    /**
     * Returns true if the changes of this epoch lead from the watcher's state to the current one.
     *
     * @param reached the revision of the view that the watcher would get otherwise. This epoch may have advanced since that view, and a
     *     range that it has coalesced meanwhile must not send the watcher back to it
     * @param permissions the revision of the local permissions if they determine which services the watcher sees, and otherwise 0
     */
    boolean canResume(ResumePoint point, long reached, String visibility, long permissions) {
        long revision = point.revision();
        if (!hasIdsOf(point) || (revision < reached && isCoalesced(revision))) {
            return false;
        }
        if (revision < firstRevision && !remoteName.isEmpty()) {
            return true; // the hub resyncs it, and reports that the history is gone
        }
        if (point.tag() == 0) {
            return revision > ambiguousThrough && (permissions == 0 || revision > permissionsChangedAt(permissions));
        }
        // Changes have no header, so the tag may be from an earlier revision of this epoch.
        return point.tag() == tag(revision, visibility) || point.tag() == tag(firstRevision, visibility);
    }

    private synchronized boolean isCoalesced(long revision) {
        Map.Entry<Long, Long> range = coalesced.higherEntry(revision);
        return range != null && range.getValue() < revision;
    }

    /** Returns an upper bound on the revision that this catalog had when the local permissions last changed. */
    private synchronized long permissionsChangedAt(long permissions) {
        if (permissions > permissionsRevision) {
            permissionsRevision = permissions;
            permissionsChangedAt = view().image().revision();
        }
        return permissionsChangedAt;
    }

    private static long hash(CatalogView view) {
        long sum = 0;
        for (Service service : view.image().services().values()) {
            for (InstanceView each : view.views(service)) {
                Instance instance = each.instance();
                sum += hash(instance.key() + " " + instance.leaseId() + ' ' + instance.modifiedRevision() + ' '
                        + each.status() + ' ' + each.preserved());
            }
        }
        return sum;
    }

    /** FNV-1a with a final mixing step, so that the hashes of similar texts do not cancel out in a sum. */
    private static long hash(String text) {
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * 0x100000001b3L;
        }
        hash = (hash ^ hash >>> 32) * 0x9e3779b97f4a7c15L;
        return hash ^ hash >>> 29;
    }
}
