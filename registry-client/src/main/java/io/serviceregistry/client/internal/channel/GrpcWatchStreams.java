package io.serviceregistry.client.internal.channel;

import io.grpc.CallOptions;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.serviceregistry.client.internal.call.AttemptFailure;
import io.serviceregistry.client.internal.call.Scheduler;
import io.serviceregistry.client.internal.channel.WatchConnections.Connection;
import io.serviceregistry.client.internal.watch.WatchStreams;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Opens watch streams over gRPC. The next response is requested only after the previous one was processed, so the backlog of a slow client
 * stays on the node, which limits it.
 */
public final class GrpcWatchStreams implements WatchStreams {

    /** Time after which a connection that has not started a stream is considered full. A false positive costs one extra connection. */
    private static final long HELD_BACK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final WatchConnections connections;
    private final Scheduler scheduler;

    /** Creates streams that use dedicated connections. */
    public GrpcWatchStreams(NodeChannels channels, Scheduler scheduler) {
        this.connections = new WatchConnections(channels);
        this.scheduler = scheduler;
    }

    @Override
    public Stream open(String node, WatchRequest request, Reader reader) {
        NodeStream stream = new NodeStream(node, request, reader);
        stream.begin();
        return stream;
    }

    /** One watch stream, which moves between connections until one has a free slot. Confined to the scheduler's thread. */
    private final class NodeStream implements Stream {
        private final String node;
        private final WatchRequest request;
        private final Reader reader;
        private @Nullable Exchange current; // null once the stream is closed

        NodeStream(String node, WatchRequest request, Reader reader) {
            this.node = node;
            this.request = request;
            this.reader = reader;
        }

        void begin() {
            Connection connection;
            try {
                connection = connections.place(node);
            } catch (IllegalArgumentException e) {
                fail(Status.UNAVAILABLE.withDescription("no connection: " + e.getMessage()));
                return;
            }
            if (connection == null) {
                fail(Status.CANCELLED.withDescription("client closed"));
                return;
            }
            Exchange exchange = new Exchange(this, connection);
            current = exchange;
            ClientCalls.asyncServerStreamingCall(
                    connection
                            .channel()
                            .newCall(
                                    DiscoveryServiceGrpc.getWatchMethod(),
                                    CallOptions.DEFAULT.withStreamTracerFactory(exchange.trace)),
                    request,
                    exchange);
            lookAfter(exchange);
        }

        private void lookAfter(Exchange exchange) {
            scheduler.schedule(HELD_BACK_NANOS, () -> {
                if (current != exchange || exchange.trace.isSent()) {
                    return;
                }
                if (exchange.trace.isHeldBack()) {
                    exchange.connection.isFull();
                    exchange.cancel("the connection is at its stream limit");
                    begin();
                } else {
                    lookAfter(exchange); // still connecting
                }
            });
        }

        private void fail(Status status) {
            scheduler.execute(() -> reader.broken(new AttemptFailure(status, null, false)));
        }

        @Override
        public void cancel() {
            Exchange exchange = current;
            if (exchange != null) {
                current = null;
                exchange.connection.giveBack();
                exchange.cancel("cancelled by the client");
            }
        }
    }

    /** One gRPC call of a watch stream on one connection. Its events are dropped unless it is the stream's current call. */
    private final class Exchange implements ClientResponseObserver<WatchRequest, WatchResponse> {
        private final NodeStream stream;
        private final Connection connection;
        private final StreamTrace trace = new StreamTrace();
        private @Nullable ClientCallStreamObserver<WatchRequest> call;

        Exchange(NodeStream stream, Connection connection) {
            this.stream = stream;
            this.connection = connection;
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<WatchRequest> requestStream) {
            call = requestStream;
            requestStream.disableAutoRequestWithInitial(1);
        }

        void cancel(String why) {
            if (call != null) {
                call.cancel(why, null);
            }
        }

        @Override
        public void onNext(WatchResponse response) {
            scheduler.execute(() -> {
                if (stream.current == this) {
                    stream.reader.received(response);
                    if (call != null) {
                        call.request(1);
                    }
                }
            });
        }

        @Override
        public void onError(Throwable error) {
            scheduler.execute(() -> {
                if (stream.current == this) {
                    stream.current = null;
                    connection.giveBack();
                    stream.reader.broken(
                            new AttemptFailure(Status.fromThrowable(error), Status.trailersFromThrowable(error), true));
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
