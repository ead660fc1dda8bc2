package io.serviceregistry.node.peer;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.net.listener.GrpcTransport;
import io.serviceregistry.proto.peer.v1.ExchangeRequest;
import io.serviceregistry.proto.peer.v1.ExchangeResponse;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * The server side of one long-lived stream opened by {@link CallMultiplexer}. Confined to the event loop of its connection.
 *
 * <p>The stream reads one more request for each response that the transport has accepted. If the caller does not read its responses, flow
 * control therefore stops its requests.
 */
final class MultiplexedServerStream implements StreamObserver<ExchangeRequest> {
    /** Maximum requests in progress per stream. A follower sends a stalled leader 100 batches before the first one times out. */
    static final int MAX_PENDING = 128;

    private final ServerCallStreamObserver<ExchangeResponse> responses;
    private final ClusterTopology cluster;
    private final Function<ExchangeRequest, CompletableFuture<ExchangeResponse>> handler;
    private final Executor loop = Objects.requireNonNull(GrpcTransport.currentLoop(), "an event loop");

    private int pending;
    private int owedRequests;
    private boolean halfClosed;
    private boolean closed;

    private MultiplexedServerStream(
            ServerCallStreamObserver<ExchangeResponse> responses,
            ClusterTopology cluster,
            Function<ExchangeRequest, CompletableFuture<ExchangeResponse>> handler) {
        this.responses = responses;
        this.cluster = cluster;
        this.handler = handler;
    }

    /** Starts serving a stream. The futures of {@code handler} may complete on any thread, but must not complete exceptionally. */
    static StreamObserver<ExchangeRequest> open(
            ServerCallStreamObserver<ExchangeResponse> responses,
            ClusterTopology cluster,
            Function<ExchangeRequest, CompletableFuture<ExchangeResponse>> handler) {
        MultiplexedServerStream stream = new MultiplexedServerStream(responses, cluster, handler);
        responses.disableAutoRequest();
        responses.setOnCancelHandler(() -> stream.closed = true);
        responses.setOnReadyHandler(stream::requestMore);
        responses.request(MAX_PENDING);
        return stream;
    }

    @Override
    public void onNext(ExchangeRequest request) {
        closed = closed || PeerResponses.rejectIfOtherCluster(cluster.id(), request.getOrigin(), responses);
        if (!closed) {
            pending++;
            var unused = handler.apply(request).thenAcceptAsync(this::send, loop);
        }
    }

    @Override
    public void onError(Throwable failure) {
        closed = true;
    }

    @Override
    public void onCompleted() {
        halfClosed = true;
        completeIfDone();
    }

    private void send(ExchangeResponse response) {
        pending--;
        if (!closed) {
            responses.onNext(response);
            owedRequests++;
            requestMore();
            completeIfDone();
        }
    }

    private void requestMore() {
        if (!closed && owedRequests > 0 && responses.isReady()) {
            int count = owedRequests;
            owedRequests = 0;
            responses.request(count);
        }
    }

    private void completeIfDone() {
        if (halfClosed && pending == 0 && !closed) {
            closed = true;
            responses.onCompleted();
        }
    }
}
