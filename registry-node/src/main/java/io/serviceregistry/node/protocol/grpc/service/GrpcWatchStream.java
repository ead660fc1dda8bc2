package io.serviceregistry.node.protocol.grpc.service;

import io.grpc.stub.ServerCallStreamObserver;
import io.serviceregistry.node.api.federation.FederatedWatchSink;
import io.serviceregistry.node.api.operation.AdmissionControl;
import io.serviceregistry.node.api.operation.WatchParameters;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.net.limits.MemoryReservation;
import io.serviceregistry.node.net.limits.ReconnectSignal;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import io.serviceregistry.node.protocol.grpc.CallerContext;
import io.serviceregistry.node.protocol.grpc.ResponseMemoryInterceptor;
import io.serviceregistry.node.protocol.grpc.UnaryResponder;
import io.serviceregistry.node.watch.BookmarkSharing;
import io.serviceregistry.node.watch.WatchHandle;
import io.serviceregistry.node.watch.WatchMessage;
import io.serviceregistry.proto.door.v1.EncodedWatchResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Sends the events of one watch to a gRPC client. For a slow client, one response is held in gRPC's buffers and the remaining events stay
 * in the change log. Thread-safe.
 */
final class GrpcWatchStream implements FederatedWatchSink {
    /** The API operation that starts a watch. */
    interface Starter {
        CompletableFuture<? extends WatchHandle> start(
                ApiCaller caller, WatchParameters query, FederatedWatchSink sink);
    }

    private final MemoryReservation reservation = ResponseMemoryInterceptor.reservation();
    private final ServerCallStreamObserver<EncodedWatchResponse> caller;
    private final WatchResponseMapper mapper;
    private final WatchParameters query;
    private final BookmarkSharing sharing;
    private final CompletableFuture<WatchHandle> subscription = new CompletableFuture<>();
    private final CompletableFuture<Void> sentAway = new CompletableFuture<>(); // cancelled when the watch ends
    private volatile WatchResponseMapper.Source source;

    private GrpcWatchStream(
            ServerCallStreamObserver<EncodedWatchResponse> caller,
            WatchResponseMapper mapper,
            WatchResponseMapper.Source source,
            WatchParameters query,
            BookmarkSharing sharing) {
        this.caller = caller;
        this.mapper = mapper;
        this.source = source;
        this.query = query;
        this.sharing = sharing;
    }

    /**
     * Starts a watch. Must be called from the gRPC service method, before it returns.
     *
     * @param federated true if the headers must name the cluster
     * @param query converts the request, or throws if it is invalid
     */
    static void open(
            ServerCallStreamObserver<EncodedWatchResponse> caller,
            WatchResponseMapper mapper,
            boolean federated,
            BookmarkSharing sharing,
            Supplier<WatchParameters> query,
            Starter starter) {
        if (caller.isCancelled()) {
            return; // the client gave up while the call was queued
        }
        try {
            GrpcWatchStream stream = new GrpcWatchStream(caller, mapper, mapper.local(federated), query.get(), sharing);
            caller.setOnReadyHandler(stream::wake);
            caller.setOnCancelHandler(stream::cancel);
            ApiCaller watcher = CallerContext.forStreamStart();
            var unused = starter.start(watcher, stream.query, stream).whenComplete((started, failure) -> {
                if (started != null) {
                    stream.subscription.complete(started);
                    stream.endWhenRaised(watcher.reconnect(), started);
                    started.wake();
                } else if (failure != null) {
                    caller.onError(UnaryResponder.error(failure, CallKind.READ));
                }
            });
        } catch (RuntimeException e) {
            caller.onError(UnaryResponder.error(e, CallKind.READ));
        }
    }

    private void endWhenRaised(ReconnectSignal reconnect, WatchHandle watch) {
        var unused = sentAway.thenRun(() -> watch.end(AdmissionControl.sentAway(reconnect)));
        reconnect.completeWhenRaised(sentAway);
    }

    /** Cancels the watch, now or as soon as it has started. */
    private void cancel() {
        sentAway.cancel(false);
        var unused = subscription.thenAccept(WatchHandle::cancel);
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
    public BookmarkSharing bookmarkSharing() {
        return sharing;
    }

    @Override
    public void setSource(AuthorizedReadView from, long resumeTag) {
        source = mapper.federated(from, resumeTag);
    }

    @Override
    public void send(WatchMessage content) {
        caller.onNext(mapper.response(content, query, source, sharing));
    }

    @Override
    public void end(RuntimeException cause) {
        sentAway.cancel(false);
        reservation.cancelEstimate();
        source = mapper.local(false); // releases the view, because the call of a stalled client stays alive
        caller.onError(UnaryResponder.error(cause, CallKind.READ));
    }
}
