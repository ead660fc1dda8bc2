package io.serviceregistry.client.internal.channel;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.serviceregistry.client.internal.call.AttemptFailure;
import io.serviceregistry.client.internal.call.FailureDiagnosis;
import io.serviceregistry.client.internal.channel.WatchConnectionPool.Connection;
import io.serviceregistry.client.internal.concurrent.SerialScheduler;
import io.serviceregistry.client.internal.watch.WatchStreams;
import io.serviceregistry.proto.v1.BookmarkSharing;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.FederationServiceGrpc;
import io.serviceregistry.proto.v1.SharedBookmark;
import io.serviceregistry.proto.v1.WatchBookmark;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Opens watch streams over gRPC. A further response is requested only after one was processed, so the backlog of a slow client stays on
 * the node, which limits it.
 *
 * <p>The watches on one connection share their bookmark messages. Each reader receives its bookmark as if on its own stream.
 */
public final class GrpcWatchStreams implements WatchStreams {

    /** Time after which a connection that has not started a stream is considered full. A false positive costs one extra connection. */
    private static final long QUEUED_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Lets gRPC parse the next responses of a large snapshot while the scheduler processes one. A response has about 8 KiB. */
    private static final int MAX_UNPROCESSED_RESPONSES = 8;

    private final WatchConnectionPool connections;
    private final SerialScheduler scheduler;
    private final Map<Long, WatchCall> callsById = new HashMap<>(); // the current call of each stream
    private long lastCallId;
    private volatile long bookmarkGroup;

    public GrpcWatchStreams(NodeChannelPool channels, SerialScheduler scheduler) {
        this.connections = new WatchConnectionPool(channels);
        this.scheduler = scheduler;
    }

    @Override
    public Stream open(String node, WatchRequest request, Reader reader) {
        NodeStream stream = new NodeStream(node, request, reader);
        stream.connect();
        return stream;
    }

    /** Returns the group whose bookmarks a renewal response may carry: that of the latest watch to start, or 0. Thread-safe. */
    public long bookmarkGroup() {
        return bookmarkGroup;
    }

    /** Delivers the bookmarks that a renewal response has carried. Thread-safe. */
    public void onBookmarks(WatchBookmark message) {
        scheduler.execute(() -> deliverShared(message));
    }

    private static MethodDescriptor<WatchRequest, WatchResponse> methodFor(WatchRequest request) {
        if (request.getMinHealthy() > 0) {
            return FederationServiceGrpc.getWatchWithFailoverMethod();
        }
        return request.getCluster().isEmpty()
                ? DiscoveryServiceGrpc.getWatchMethod()
                : FederationServiceGrpc.getWatchInClusterMethod();
    }

    /** Delivers the bookmarks of other streams. Skips one that has overtaken a message of its stream, or was overtaken by one. */
    private void deliverShared(WatchBookmark message) {
        for (SharedBookmark shared : message.getShared().getBookmarksList()) {
            WatchCall target = callsById.get(shared.getWatchId());
            if (target != null && target.received == shared.getMessagesSent()) {
                WatchBookmark.Builder own = message.toBuilder()
                        .clearShared()
                        .setFromRevision(shared.getFromRevision())
                        .setRevision(shared.getRevision());
                target.stream.reader.onWatchResponse(
                        WatchResponse.newBuilder().setBookmark(own).build());
            }
        }
    }

    /** One watch stream, which moves between connections until one has a free slot. Confined to the scheduler's thread. */
    private final class NodeStream implements Stream {
        private final String node;
        private final WatchRequest request;
        private final Reader reader;
        private @Nullable WatchCall current; // null once the stream is closed

        NodeStream(String node, WatchRequest request, Reader reader) {
            this.node = node;
            this.request = request;
            this.reader = reader;
        }

        void connect() {
            current = null;
            Connection connection = connections.acquireSlot(node);
            Channel channel;
            try {
                channel = connection.channel();
            } catch (IllegalArgumentException e) {
                fail(connection, Status.UNAVAILABLE.withDescription("no connection: " + e.getMessage()));
                return;
            }
            if (channel == null) {
                fail(connection, Status.CANCELLED.withDescription("client closed"));
                return;
            }
            WatchCall watchCall = new WatchCall(this, connection);
            current = watchCall;
            CallOptions options = CallOptions.DEFAULT.withStreamTracerFactory(watchCall.trace);
            var call = channel.newCall(methodFor(request), options);
            var sharing =
                    BookmarkSharing.newBuilder().setGroupId(watchCall.group).setWatchId(watchCall.id);
            callsById.put(watchCall.id, watchCall);
            ClientCalls.asyncServerStreamingCall(
                    call, request.toBuilder().setBookmarkSharing(sharing).build(), watchCall);
            scheduleQueueCheck(watchCall);
        }

        private void scheduleQueueCheck(WatchCall watchCall) {
            scheduler.schedule(QUEUED_TIMEOUT_NANOS, () -> {
                if (current == watchCall
                        && watchCall.received == 0
                        && !moveIfOverLimit(watchCall)
                        && !watchCall.trace.isSent()) {
                    scheduleQueueCheck(watchCall); // still connecting
                }
            });
        }

        /** Returns true if the call, which must not have delivered a response, was replaced by one on another connection. */
        private boolean moveIfOverLimit(WatchCall watchCall) {
            if (!watchCall.connection.isOverLimit(watchCall.trace.isQueued())) {
                return false;
            }
            watchCall.connection.markFull();
            watchCall.cancel("the connection is at its stream limit");
            connect();
            return true;
        }

        private void fail(Connection connection, Status status) {
            connection.releaseSlot();
            scheduler.execute(() -> reader.onWatchFailure(new AttemptFailure(status, null, false)));
        }

        @Override
        public void cancel() {
            WatchCall watchCall = current;
            if (watchCall != null) {
                current = null;
                watchCall.connection.releaseSlot();
                watchCall.cancel("cancelled by the client");
            }
        }
    }

    /** One gRPC call of a watch stream on one connection. Its events are dropped unless it is the stream's current call. */
    private final class WatchCall implements ClientResponseObserver<WatchRequest, WatchResponse> {
        private final NodeStream stream;
        private final long id = ++lastCallId;
        private final long group;
        private final Connection connection;
        private final StreamProgressTracer trace = new StreamProgressTracer();
        private @Nullable ClientCallStreamObserver<WatchRequest> call;
        private long received;

        WatchCall(NodeStream stream, Connection connection) {
            this.stream = stream;
            this.connection = connection;
            this.group = connection.bookmarkGroup();
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<WatchRequest> requestStream) {
            call = requestStream;
            requestStream.disableAutoRequestWithInitial(MAX_UNPROCESSED_RESPONSES);
        }

        void cancel(String why) {
            callsById.remove(id);
            if (call != null) {
                call.cancel(why, null);
            }
        }

        @Override
        public void onNext(WatchResponse response) {
            scheduler.execute(() -> {
                if (stream.current == this && (received > 0 || !stream.moveIfOverLimit(this))) {
                    if (received++ == 0) {
                        bookmarkGroup = group;
                    }
                    stream.reader.onWatchResponse(response);
                    if (call != null) {
                        call.request(1);
                    }
                }
                deliverShared(response.getBookmark());
            });
        }

        @Override
        public void onError(Throwable error) {
            scheduler.execute(() -> {
                if (stream.current == this) {
                    stream.current = null;
                    callsById.remove(id);
                    AttemptFailure failure =
                            new AttemptFailure(Status.fromThrowable(error), Status.trailersFromThrowable(error), true);
                    if (!FailureDiagnosis.isReportedByNode(failure)) {
                        connection.onBroken(group);
                    }
                    connection.releaseSlot();
                    stream.reader.onWatchFailure(failure);
                }
            });
        }

        @Override
        public void onCompleted() {
            onError(Status.UNAVAILABLE
                    .withDescription("the node closed the stream")
                    .asRuntimeException());
        }
    }
}
