package io.serviceregistry.node.rpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.serviceregistry.node.connection.Reservation;
import io.serviceregistry.node.door.Failures.Kind;
import io.serviceregistry.node.service.WatchQuery;
import io.serviceregistry.node.service.Watches;
import io.serviceregistry.node.watch.Subscription;
import io.serviceregistry.node.watch.WatchContent;
import io.serviceregistry.node.watch.WatchOutlet;
import io.serviceregistry.proto.door.v1.EncodedWatchResponse;
import io.serviceregistry.proto.v1.WatchRequest;
import org.jspecify.annotations.Nullable;

/**
 * Sends the events of one watch to a gRPC client. For a slow client, one response is held in gRPC's buffers and the remaining events stay
 * in the change log. Thread-safe.
 */
final class WatchStream implements WatchOutlet {
    private final Reservation reservation = BudgetedCalls.reservation();
    private final ServerCallStreamObserver<EncodedWatchResponse> caller;
    private final WatchMapper mapper;
    private final WatchQuery query;
    private @Nullable Subscription subscription;
    private boolean cancelled;

    private WatchStream(ServerCallStreamObserver<EncodedWatchResponse> caller, WatchMapper mapper, WatchQuery query) {
        this.caller = caller;
        this.mapper = mapper;
        this.query = query;
    }

    /** Starts a watch. Must be called from the gRPC service method, before it returns. */
    static void open(
            WatchRequest request,
            ServerCallStreamObserver<EncodedWatchResponse> caller,
            Watches watches,
            WatchMapper mapper) {
        try {
            WatchStream stream = new WatchStream(caller, mapper, RequestMapper.watch(request));
            caller.setOnReadyHandler(stream::wake);
            caller.setOnCancelHandler(stream::cancel);
            var unused = watches.watch(Callers.starting(), stream.query, stream).whenComplete((begun, failure) -> {
                if (begun != null) {
                    stream.began(begun);
                } else if (failure != null) {
                    stream.refuse(failure);
                }
            });
        } catch (RuntimeException e) {
            caller.onError(UnaryCall.error(e, Kind.READ));
        }
    }

    private void began(Subscription begun) {
        boolean gone;
        synchronized (this) {
            subscription = begun;
            gone = cancelled;
        }
        if (gone) {
            begun.cancel();
        } else {
            begun.wake();
        }
    }

    private void refuse(Throwable failure) {
        caller.onError(UnaryCall.error(failure, Kind.READ));
    }

    private void cancel() {
        Subscription begun;
        synchronized (this) {
            cancelled = true;
            begun = subscription;
        }
        if (begun != null) {
            begun.cancel();
        }
    }

    private void wake() {
        Subscription begun;
        synchronized (this) {
            begun = subscription;
        }
        if (begun != null) {
            begun.wake();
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
    public void send(WatchContent content) {
        caller.onNext(mapper.response(content, query));
    }

    @Override
    public void end(RuntimeException cause) {
        reservation.cancelEstimate();
        caller.onError(UnaryCall.error(cause, Kind.READ));
    }
}
