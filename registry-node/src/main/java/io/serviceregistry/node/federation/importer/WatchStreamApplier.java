package io.serviceregistry.node.federation.importer;

import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.mirror.LinkFailure;
import io.serviceregistry.node.mirror.MirrorCheckpoint;
import io.serviceregistry.node.mirror.MirrorImportException;
import io.serviceregistry.node.mirror.MirrorWriter;
import io.serviceregistry.node.mirror.RemotePosition;
import io.serviceregistry.proto.v1.Consistency;
import io.serviceregistry.proto.v1.InstanceFilter;
import io.serviceregistry.proto.v1.ReadOptions;
import io.serviceregistry.proto.v1.ResumePoint;
import io.serviceregistry.proto.v1.WatchBookmark;
import io.serviceregistry.proto.v1.WatchChanges;
import io.serviceregistry.proto.v1.WatchEvent;
import io.serviceregistry.proto.v1.WatchEventKind;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The client side of the watch protocol for one mirror: decides whether a stream can resume, checks the order of its messages, applies
 * them, and derives the mirror's age. It does no I/O, and is confined to one thread.
 *
 * <p>The age comes from linearizable reads. Once the mirror has reached the revision of a read, it includes every change that the remote
 * had acknowledged when that read started.
 */
final class WatchStreamApplier {
    /** Maximum number of reads that wait for the mirror, as during a long snapshot. Ignoring further ones only overstates the age. */
    private static final int MAX_PENDING_READS = 64;

    private record Read(long startNanos, long revision) {}

    private final String namespace;
    private final MirrorWriter writer;
    private final Deque<Read> reads = new ArrayDeque<>();

    private boolean snapshotRequired;
    private boolean dataLost;
    private long snapshots;

    // The state of the current stream.
    private String credentials = "";
    private MirrorWriter.@Nullable Snapshot snapshot;
    private MirrorWriter.@Nullable Batch batch;
    private WatchChanges batchStart = WatchChanges.getDefaultInstance();
    private boolean following;

    WatchStreamApplier(String namespace, MirrorWriter writer) {
        this.namespace = namespace;
        this.writer = writer;
    }

    /**
     * Prepares for a new stream, and returns its request.
     *
     * @param remote the result of a linearizable read that started after the previous stream had ended
     */
    WatchRequest start(RemotePosition remote, String newCredentials) {
        stop();
        credentials = newCredentials;
        MirrorCheckpoint known = writer.checkpoint().orElse(null);
        if (known != null
                && known.position().isSameCluster(remote)
                && remote.revision() < known.position().revision()) {
            onDataLost();
        }
        if (known == null
                || snapshotRequired
                || !known.credentials().equals(credentials)
                || !known.position().isSameCluster(remote)) {
            snapshot = writer.startSnapshot();
            return request().build();
        }
        writer.checkLimits();
        return resumeRequest();
    }

    /** Returns the request of a stream that continues from the mirror's revision. */
    WatchRequest resumeRequest() {
        RemotePosition at = position();
        return request()
                .setResume(ResumePoint.newBuilder()
                        .setClusterId(at.clusterId())
                        .setFoundingId(at.bootstrapId())
                        .setRevision(at.revision()))
                .build();
    }

    /** Discards the incomplete data of the current stream. */
    void stop() {
        snapshot = null;
        batch = null;
        following = false;
        reads.clear();
        writer.abort();
    }

    /** Makes the next stream start with a snapshot. */
    void requireSnapshot() {
        snapshotRequired = true;
    }

    /** Makes the next stream start with a snapshot, and retains the instances that it lacks. */
    void onDataLost() {
        snapshotRequired = true;
        dataLost = true;
    }

    /** Records the result of a linearizable read that started at the given time. */
    void onRead(long startNanos, long revision) {
        if (reads.size() < MAX_PENDING_READS) {
            reads.add(new Read(startNanos, revision));
        }
        confirmReads();
    }

    /** Applies the next message, or throws {@link MirrorImportException}. Returns false if the message had no content. */
    boolean apply(WatchResponse message) {
        switch (message.getContentCase()) {
            case SNAPSHOT -> {
                MirrorWriter.Snapshot open = requireOpenSnapshot();
                message.getSnapshot()
                        .getInstancesList()
                        .forEach(instance -> open.add(RemoteMessageDecoder.instance(namespace, instance)));
                return message.getSnapshot().getInstancesCount() > 0;
            }
            case SYNCED ->
                finishSnapshot(RemoteMessageDecoder.position(message.getSynced().getHeader()));
            case CHANGES -> {
                applyChanges(message.getChanges());
                return message.getChanges().getEventsCount() > 0;
            }
            case BOOKMARK -> applyBookmark(message.getBookmark());
            case RESYNC -> {
                batch = null;
                following = false;
                snapshot = writer.startSnapshot();
            }
            case CONTENT_NOT_SET -> {
                return false; // a kind of message that a later release has added
            }
        }
        return true;
    }

    /** Returns true if the stream has delivered a snapshot or has resumed, and no new snapshot has started. */
    boolean isFollowing() {
        return following;
    }

    boolean isInBatch() {
        return batch != null;
    }

    /** Returns the start time of the oldest read whose revision the mirror has not reached. */
    OptionalLong oldestPendingReadNanos() {
        return Optional.ofNullable(reads.peek()).stream()
                .mapToLong(Read::startNanos)
                .findFirst();
    }

    /** Returns the number of complete snapshots. */
    long snapshots() {
        return snapshots;
    }

    private void finishSnapshot(RemotePosition position) {
        requireOpenSnapshot().finish(position, credentials, dataLost, takeReadsUpTo(position.revision()));
        snapshot = null;
        snapshotRequired = false;
        dataLost = false;
        following = true;
        snapshots++;
    }

    private void applyChanges(WatchChanges part) {
        MirrorWriter.Batch open = batch == null ? startBatch(part) : batch;
        if (part.getToRevision() != batchStart.getToRevision() || part.getCoalesced() != batchStart.getCoalesced()) {
            throw MirrorImportException.invalid("the parts of a batch have different revisions");
        }
        part.getEventsList().forEach(event -> applyEvent(open, event));
        batch = part.getContinues() ? open : null;
        if (batch == null) {
            open.finish();
            following = true;
            confirmReads();
        }
    }

    private MirrorWriter.Batch startBatch(WatchChanges first) {
        long from = RemoteMessageDecoder.revision(first.getFromRevision());
        long to = RemoteMessageDecoder.revision(first.getToRevision());
        if (snapshot != null || from < position().revision() || to <= from) {
            throw MirrorImportException.invalid("the revisions of the changes are out of order");
        }
        writer.skipCoalesced(from);
        batchStart = first;
        return writer.startBatch(to, first.getCoalesced());
    }

    private void applyEvent(MirrorWriter.Batch open, WatchEvent event) {
        InstanceKey key = RemoteMessageDecoder.key(namespace, event.getKey());
        InstanceView after = event.getKind() == WatchEventKind.WATCH_EVENT_KIND_LEFT
                ? null
                : RemoteMessageDecoder.instance(namespace, event.getInstance());
        if (after != null && !after.instance().key().equals(key)) {
            throw MirrorImportException.invalid("an event has two different keys");
        }
        if (open.contains(key) == (event.getKind() == WatchEventKind.WATCH_EVENT_KIND_JOINED)) {
            // A remote without a bootstrap id was wiped, and has since passed the mirror's revision.
            onDataLost();
            throw new MirrorImportException(
                    LinkFailure.Kind.REMOTE_UNAVAILABLE,
                    "the changes of the remote do not match the mirror, which will load a new snapshot");
        }
        open.add(event.getRevision(), key, after, RemoteMessageDecoder.reason(event.getReason()));
    }

    private void applyBookmark(WatchBookmark bookmark) {
        RemotePosition node = RemoteMessageDecoder.position(bookmark.getHeader());
        long revision = RemoteMessageDecoder.revision(bookmark.getRevision());
        long from = RemoteMessageDecoder.revision(bookmark.getFromRevision());
        if (snapshot != null || batch != null || !position().isSameCluster(node) || from > revision) {
            throw MirrorImportException.invalid("a bookmark is out of order");
        }
        writer.skipCoalesced(from);
        writer.skipTo(new RemotePosition(node.clusterId(), node.bootstrapId(), revision, node.timeMillis()));
        following = true;
        confirmReads();
    }

    private void confirmReads() {
        if (following) {
            takeReadsUpTo(position().revision()).ifPresent(writer::confirm);
        }
    }

    /** Removes the reads up to a revision, and returns the start time of the last one. */
    private OptionalLong takeReadsUpTo(long revision) {
        OptionalLong startNanos = OptionalLong.empty();
        while (!reads.isEmpty() && reads.element().revision() <= revision) {
            startNanos = OptionalLong.of(reads.remove().startNanos());
        }
        return startNanos;
    }

    private MirrorWriter.Snapshot requireOpenSnapshot() {
        if (snapshot == null) {
            throw MirrorImportException.invalid("a snapshot was not announced");
        }
        return snapshot;
    }

    private RemotePosition position() {
        return writer.checkpoint().orElseThrow().position();
    }

    /** The start is linearizable, so that a remote node that lags cannot take the mirror back to an older state. */
    private WatchRequest.Builder request() {
        return WatchRequest.newBuilder()
                .setNamespace(namespace)
                .setFilter(InstanceFilter.INSTANCE_FILTER_ALL)
                .setRead(ReadOptions.newBuilder().setConsistency(Consistency.CONSISTENCY_LINEARIZABLE));
    }
}
