package io.serviceregistry.node.federation.importer;

import io.grpc.Metadata;
import io.grpc.Status;
import io.serviceregistry.node.mirror.LinkFailure;
import io.serviceregistry.node.mirror.LinkFailure.Kind;
import io.serviceregistry.node.mirror.MirrorImportException;
import io.serviceregistry.node.mirror.RemotePosition;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt to follow a namespace on one remote node: a watch, and the periodic linearizable reads that determine the age. The reads
 * also detect a silent connection, and a remote node that has lost its quorum but still serves its watches. Confined to the thread of the
 * links.
 */
final class WatchSession {
    private static final Logger LOG = LoggerFactory.getLogger(WatchSession.class);

    /** Time without a message after which a watch counts as stalled. A node sends a bookmark every five seconds. */
    private static final Duration MAX_SILENCE = Duration.ofSeconds(12);

    /** Maximum number of snapshots that the remote may announce between two reads. */
    private static final int MAX_RESYNCS_PER_READ = 3;

    private final NamespaceImporter importer;
    private final String namespace;
    private final RemoteLink link;
    private final WatchStreamApplier applier;
    private final LinkContext context;

    private @Nullable RemoteConnection connection;
    private @Nullable RemotePosition remote;
    private @Nullable Stream stream;

    /** A second watch that replaces {@link #stream} if it delivers a message first; see {@link #requestBookmark}. */
    private @Nullable Stream candidate;

    private long lastMessageNanos;
    private long followingSinceNanos;
    private int resyncs;
    private boolean ended;

    WatchSession(
            NamespaceImporter importer,
            String namespace,
            RemoteLink link,
            WatchStreamApplier applier,
            LinkContext context) {
        this.importer = importer;
        this.namespace = namespace;
        this.link = link;
        this.applier = applier;
        this.context = context;
    }

    void start() {
        run(() -> {
            connection = link.acquire(this);
            read();
        });
    }

    /** Returns the address of the remote node, or empty if the session does not follow it yet. */
    String followedAddress() {
        return applier.isFollowing() ? connection().address() : "";
    }

    /** Ends the session without notifying the importer. */
    void cancel() {
        ended = true;
        cancelCandidate();
        if (stream != null) {
            stream.cancel.run();
        }
        applier.stop();
        link.release(this);
    }

    /**
     * Ends the session, and lets the importer start the next one.
     *
     * @param failure null if the remote has ended the watch in the normal course of the protocol
     * @param rejectedData true if the mirror has rejected the remote's data, so that an early retry would only download it again
     */
    void end(@Nullable LinkFailure failure, boolean rejectedData) {
        if (!ended) {
            cancel();
            importer.onSessionEnd(failure, rejectedData);
        }
    }

    /** Like {@link #end}, after the remote node at the given position has denied access to the namespace. */
    void endDenied(LinkFailure failure, RemotePosition by) {
        if (!ended) {
            end(failure, false);
            importer.onDenied(by);
        }
    }

    private void read() {
        long startNanos = context.clock().monotonicNanos();
        connection()
                .read(
                        namespace,
                        position -> run(() -> onRead(startNanos, position)),
                        failure -> run(() -> onReadFailure(startNanos, failure)));
    }

    private void onReadFailure(long startNanos, LinkFailure failure) {
        if (failure.kind() == Kind.UNREACHABLE && link.hasReceivedSnapshotSince(startNanos)) {
            read(); // on a slow link, the response waits behind the data of a snapshot
        } else {
            fail(failure);
        }
    }

    private void onRead(long startNanos, RemotePosition position) {
        long nowNanos = context.clock().monotonicNanos();
        if (remote == null) {
            stream = new Stream(applier.start(position, link.credentials()));
            lastMessageNanos = nowNanos;
            followingSinceNanos = nowNanos;
        } else if (!remote.isSameCluster(position) || position.revision() < remote.revision()) {
            end(null, false); // a proxy now leads to another cluster
            return;
        }
        remote = position;
        resyncs = 0;
        applier.onRead(startNanos, position.revision());
        if (isStalled(nowNanos)) {
            fail(new LinkFailure(
                    Kind.REMOTE_UNAVAILABLE,
                    connection().address()
                            + " does not deliver its changes in time; check its load and the bandwidth of the link"));
            return;
        }
        importer.onRead(nowNanos - startNanos);
        schedule(this::read, startNanos + context.readIntervalNanos() - nowNanos);
        if (applier.oldestPendingReadNanos().isPresent()) {
            schedule(() -> requestBookmark(startNanos), context.staleAfter().toNanos() / 5);
        }
    }

    /** Returns true if the watch is silent, or stays so far behind that another node is worth trying. A snapshot may take any time. */
    private boolean isStalled(long nowNanos) {
        OptionalLong pending = applier.oldestPendingReadNanos();
        long maxLagNanos = Math.max(MAX_SILENCE.toNanos(), context.staleAfter().toNanos());
        return nowNanos - lastMessageNanos > MAX_SILENCE.toNanos()
                || (applier.isFollowing()
                        && pending.isPresent()
                        && nowNanos - pending.getAsLong() > maxLagNanos
                        && nowNanos - followingSinceNanos > maxLagNanos);
    }

    /**
     * Makes the remote confirm its revision. If only other namespaces change, the mirror reaches the revision of a read with the next
     * bookmark, which may be too late for a short {@code federation.stale-after}. A resumed watch gets a bookmark at once. The current
     * watch stays open until then, so that no change is delayed.
     */
    private void requestBookmark(long readStartNanos) {
        OptionalLong pending = applier.oldestPendingReadNanos();
        if (pending.isPresent()
                && pending.getAsLong() - readStartNanos <= 0
                && candidate == null
                && applier.isFollowing()
                && !applier.isInBatch()) {
            candidate = new Stream(applier.resumeRequest());
        }
    }

    private void onMessage(Stream from, WatchResponse message) {
        if (from.equals(candidate)) {
            Objects.requireNonNull(stream).cancel.run();
            stream = from;
            candidate = null;
        } else if (!from.equals(stream)) {
            return;
        }
        cancelCandidate(); // it would resume from an outdated revision
        if (message.hasResync() && ++resyncs > MAX_RESYNCS_PER_READ) {
            throw MirrorImportException.invalid("it restarts its snapshot again and again");
        }
        long nowNanos = context.clock().monotonicNanos();
        if (applier.apply(message)) {
            lastMessageNanos = nowNanos;
            if (message.hasSnapshot()) {
                link.onSnapshotPart(nowNanos);
            }
        }
        if (message.hasSynced()) {
            followingSinceNanos = nowNanos;
        }
        importer.onProgress();
    }

    private void onClose(Stream from, Status status, Metadata trailers) {
        if (from.equals(candidate)) {
            candidate = null;
        }
        if (!from.equals(stream)) {
            return;
        }
        if (LinkFailureClassifier.isUnreadableResponse(status)) {
            throw MirrorImportException.invalid("a message is malformed or too large");
        }
        switch (LinkFailureClassifier.reasonOf(trailers)) {
            case ERROR_REASON_REVISION_IN_FUTURE -> {
                applier.onDataLost();
                end(null, false);
            }
            case ERROR_REASON_PERMISSION_CHANGED -> {
                applier.requireSnapshot();
                end(null, false);
            }
            case ERROR_REASON_WATCH_TOO_SLOW -> end(null, false);
            default -> fail(connection().describe(namespace, status, trailers));
        }
    }

    private void fail(LinkFailure failure) {
        if (failure.isDenial()) {
            // The error does not show whether the remote has withdrawn the access, or has lost its grants with its
            // data.
            connection()
                    .identify(found ->
                            run(() -> found.ifPresentOrElse(by -> deny(failure, by), () -> endAffected(failure))));
        } else {
            endAffected(failure);
        }
    }

    private void deny(LinkFailure failure, RemotePosition by) {
        if (failure.kind() == Kind.PERMISSION_DENIED) {
            endDenied(failure, by); // other namespaces may be unaffected
        } else {
            link.deny(failure, by);
        }
    }

    private void endAffected(LinkFailure failure) {
        if (failure.kind() == Kind.PERMISSION_DENIED || failure.kind() == Kind.PROTOCOL) {
            end(failure, false); // other namespaces may be unaffected
        } else {
            link.fail(failure);
        }
    }

    private void cancelCandidate() {
        if (candidate != null) {
            candidate.cancel.run();
            candidate = null;
        }
    }

    private void schedule(Runnable step, long delayNanos) {
        var unused = context.schedule(() -> run(step), delayNanos);
    }

    /** Runs a step unless the session has ended. An exception ends only the session, because a remote must not be able to stop the node. */
    private void run(Runnable step) {
        if (ended) {
            return;
        }
        try {
            step.run();
        } catch (MirrorImportException e) {
            Kind kind = e.failure().kind();
            boolean rejectedData = kind == Kind.TOO_LARGE || kind == Kind.PROTOCOL;
            if (rejectedData) {
                applier.requireSnapshot(); // a resumed watch would deliver the same data again
            }
            end(e.failure(), rejectedData);
        } catch (RuntimeException e) {
            LOG.error("Unexpected error in the import of the namespace {} from {}", namespace, link.remote(), e);
            applier.requireSnapshot();
            end(new LinkFailure(Kind.PROTOCOL, "the import failed unexpectedly; see the log of this node"), true);
        }
    }

    private RemoteConnection connection() {
        return Objects.requireNonNull(connection);
    }

    /** One watch call. */
    private final class Stream {
        final Runnable cancel;

        Stream(WatchRequest request) {
            this.cancel = connection()
                    .watch(
                            request,
                            message -> run(() -> onMessage(this, message)),
                            (status, trailers) -> run(() -> onClose(this, status, trailers)));
        }
    }
}
