package io.serviceregistry.node.protocol.grpc.service;

import io.grpc.stub.ServerCallStreamObserver;
import io.serviceregistry.node.api.operation.WatchOperations;
import io.serviceregistry.node.api.operation.WatchParameters;
import io.serviceregistry.node.net.limits.MemoryReservation;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import io.serviceregistry.node.protocol.grpc.CallerContext;
import io.serviceregistry.node.protocol.grpc.ResponseMemoryInterceptor;
import io.serviceregistry.node.protocol.grpc.UnaryResponder;
import io.serviceregistry.node.watch.WatchMessage;
import io.serviceregistry.node.watch.WatchSink;
import io.serviceregistry.node.watch.WatchSubscription;
import io.serviceregistry.proto.door.v1.EncodedWatchResponse;
import io.serviceregistry.proto.v1.WatchRequest;
import java.util.concurrent.CompletableFuture;

/**
 * Sends the events of one watch to a gRPC client. For a slow client, one response is held in gRPC's buffers and the remaining events stay
 * in the change log. Thread-safe.
 */
final class GrpcWatchStream implements WatchSink {
    private final MemoryReservation reservation = ResponseMemoryInterceptor.reservation();
    private final ServerCallStreamObserver<EncodedWatchResponse> caller;
    private final WatchResponseMapper mapper;
    private final WatchParameters query;
    private final CompletableFuture<WatchSubscription> subscription = new CompletableFuture<>();

    private GrpcWatchStream(
            ServerCallStreamObserver<EncodedWatchResponse> caller, WatchResponseMapper mapper, WatchParameters query) {
        this.caller = caller;
        this.mapper = mapper;
        this.query = query;
    }

    /** Starts a watch. Must be called from the gRPC service method, before it returns. */
    static void open(
            WatchRequest request,
            ServerCallStreamObserver<EncodedWatchResponse> caller,
            WatchOperations watches,
            WatchResponseMapper mapper) {
        try {
            GrpcWatchStream stream = new GrpcWatchStream(caller, mapper, GrpcRequestMapper.watch(request));
            caller.setOnReadyHandler(stream::wake);
            caller.setOnCancelHandler(stream::cancel);
            var unused = watches.watch(CallerContext.forStreamStart(), stream.query, stream)
                    .whenComplete((started, failure) -> {
                        if (started != null) {
                            stream.subscription.complete(started);
                            started.wake();
                        } else if (failure != null) {
                            caller.onError(UnaryResponder.error(failure, CallKind.READ));
                        }
                    });
        } catch (RuntimeException e) {
            caller.onError(UnaryResponder.error(e, CallKind.READ));
        }
    }

    /** Cancels the watch, now or as soon as it has started. */
    private void cancel() {
        var unused = subscription.thenAccept(WatchSubscription::cancel);
    }

    private void wake() {
        if (subscription.isDone()) {
            subscription.join().wake();
        }
    }

    @Override
    public boolean isReady() {
        return caller.isReady();
    }

    @Override
    public boolean tryReserve(long bytes, Runnable onGrant) {
        return reservation.tryReservePart(bytes, onGrant);
    }

    @Override
    public void send(WatchMessage content) {
        caller.onNext(mapper.response(content, query));
    }

    @Override
    public void end(RuntimeException cause) {
        reservation.cancelEstimate();
        caller.onError(UnaryResponder.error(cause, CallKind.READ));
    }
}
