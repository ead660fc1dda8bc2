package io.serviceregistry.node.protocol.grpc.service;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.api.error.AuthorizationException;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.api.error.TooManyWaitingReadsException;
import io.serviceregistry.node.api.message.ResponseHeaderMapper;
import io.serviceregistry.node.api.operation.RegistrationOperations;
import io.serviceregistry.node.api.operation.RegistrationOperations.Renewed;
import io.serviceregistry.node.net.limits.ClientShedding;
import io.serviceregistry.node.net.limits.ReconnectPolicy.Action;
import io.serviceregistry.node.net.limits.ReconnectPolicy.Event;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import io.serviceregistry.node.protocol.grpc.CallerContext;
import io.serviceregistry.node.protocol.grpc.GrpcErrorMapper;
import io.serviceregistry.node.protocol.grpc.ReconnectInterceptor;
import io.serviceregistry.node.protocol.grpc.ResponseMemoryInterceptor;
import io.serviceregistry.node.protocol.grpc.UnaryResponder;
import io.serviceregistry.proto.v1.ErrorReason;
import io.serviceregistry.proto.v1.KeepAliveRequest;
import io.serviceregistry.proto.v1.KeepAliveResponse;
import io.serviceregistry.proto.v1.WatchBookmark;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One bidirectional stream of lease renewals. Each request gets one response, in request order.
 *
 * <p>At most {@link #MAX_OUTSTANDING} requests are pending, and no more are read while the client is not reading responses. A failed
 * renewal is reported in its response, and the stream stays open. An invalid request, a credential failure, a node shutdown, or a lasting
 * overload or lack of a leader ({@link ReconnectInterceptor}) closes the stream after the pending responses.
 *
 * <p>Each response is sent as soon as it is complete, even if the client is not reading. Once encoded, it counts as response memory
 * ({@link ResponseMemoryInterceptor}); queued here as an object, it would be several times larger and not counted.
 *
 * <p>Requests arrive on the call's thread and results on other threads. The lock keeps the responses in order.
 */
public final class KeepAliveStream implements StreamObserver<KeepAliveRequest> {
    /** Maximum number of pending renewal requests per stream: a few seconds' worth at one request per tick. */
    public static final int MAX_OUTSTANDING = 64;

    /**
     * Minimum number of messages to request from gRPC at once, because each {@code request} call costs a switch to the event loop and back.
     */
    static final int REQUEST_BATCH = 16;

    /** Supplies the bookmarks that a response carries. */
    interface BookmarkSource {
        Optional<WatchBookmark> take(String caller, long groupId);
    }

    private final ServerCallStreamObserver<KeepAliveResponse> caller;
    private final RegistrationOperations registrations;
    private final ResponseHeaderMapper headers;
    private final BookmarkSource bookmarks;
    private final OpenKeepAliveStreams all;
    private final Function<Event, Action> reconnects = ReconnectInterceptor.ofCurrentStream();
    private final Queue<CompletableFuture<KeepAliveResponse>> pending = new ArrayDeque<>();
    private @Nullable RuntimeException closeCause; // if set, new requests are ignored
    private int responsesSent; // since messages were last requested
    private boolean halfClosed;
    private boolean closed;

    private KeepAliveStream(
            ServerCallStreamObserver<KeepAliveResponse> caller,
            RegistrationOperations registrations,
            ResponseHeaderMapper headers,
            BookmarkSource bookmarks,
            OpenKeepAliveStreams all) {
        this.caller = caller;
        this.registrations = registrations;
        this.headers = headers;
        this.bookmarks = bookmarks;
        this.all = all;
    }

    /** Opens a renewal stream and adds it to {@code all}. Must be called from the gRPC service method, before it returns. */
    static StreamObserver<KeepAliveRequest> open(
            ServerCallStreamObserver<KeepAliveResponse> caller,
            RegistrationOperations registrations,
            ResponseHeaderMapper headers,
            BookmarkSource bookmarks,
            OpenKeepAliveStreams all) {
        KeepAliveStream stream = new KeepAliveStream(caller, registrations, headers, bookmarks, all);
        caller.disableAutoRequest();
        caller.setOnReadyHandler(stream::sendCompleted);
        caller.setOnCancelHandler(stream::close);
        caller.setOnCloseHandler(stream::close); // gRPC itself closes a call whose request it cannot parse
        caller.request(MAX_OUTSTANDING);
        all.add(stream);
        return stream;
    }

    @Override
    public void onNext(KeepAliveRequest request) {
        // Do not retain the request: its unknown fields may take many megabytes.
        long correlationId = request.getCorrelationId();
        long groupId = request.getBookmarkGroupId();
        long[] leaseIds = GrpcRequestMapper.leaseIds(request.getLeaseIdsList());
        CompletableFuture<Renewed> renewed;
        synchronized (this) {
            if (closed || closeCause != null) {
                return;
            }
            try {
                renewed = registrations.renew(CallerContext.current(), leaseIds);
                if (reconnects.apply(Event.RENEWAL) == Action.FAIL_AND_CLOSE) {
                    closeCause = new NotServingException(NotServingException.Reason.NOT_READY, ClientShedding.REASON);
                    renewed = CompletableFuture.failedFuture(closeCause);
                }
            } catch (FieldValidationException e) {
                closeCause = e;
                renewed = null;
            } catch (RuntimeException e) {
                renewed = CompletableFuture.failedFuture(e);
            }
            if (renewed != null) {
                CompletableFuture<KeepAliveResponse> response = renewed.handle(
                        (outcome, failure) -> response(correlationId, groupId, leaseIds, outcome, failure));
                pending.add(response);
                var unused = response.thenRun(this::sendCompleted);
            }
        }
        sendCompleted();
    }

    @Override
    public void onError(Throwable error) {
        close();
    }

    @Override
    public void onCompleted() {
        synchronized (this) {
            halfClosed = true;
        }
        sendCompleted();
    }

    /** Stops accepting requests, and closes the stream with the given error after the pending responses are sent. */
    void closeAfterPending(RuntimeException cause) {
        setCloseCause(cause);
        sendCompleted();
    }

    private synchronized void setCloseCause(RuntimeException cause) {
        closeCause = closeCause == null ? cause : closeCause;
    }

    private synchronized void close() {
        closed = true;
        pending.clear();
        all.remove(this);
    }

    private synchronized void sendCompleted() {
        for (CompletableFuture<KeepAliveResponse> first = pending.peek();
                !closed && first != null && first.isDone();
                first = pending.peek()) {
            pending.remove();
            caller.onNext(first.join());
            responsesSent++;
        }
        if (!closed && responsesSent >= REQUEST_BATCH && caller.isReady()) {
            caller.request(responsesSent);
            responsesSent = 0;
        }
        if (closed || !pending.isEmpty()) {
            return;
        }
        if (closeCause != null) {
            close();
            caller.onError(GrpcErrorMapper.toStatus(closeCause, CallKind.WRITE));
        } else if (halfClosed) {
            close();
            caller.onCompleted();
        }
    }

    /**
     * Returns whether a renewal failed because of the caller's credentials. Such a failure closes the stream, because a stream cannot
     * change its token. The limit on waiting calls is included, as only callers with unverified credentials reach it.
     */
    private static boolean isCredentialFailure(RuntimeException failure) {
        return (failure instanceof AuthorizationException denied && denied.code() == ErrorCode.UNAUTHENTICATED)
                || (failure instanceof NotServingException unknown
                        && unknown.reason() == NotServingException.Reason.CANNOT_TELL)
                || failure instanceof TooManyWaitingReadsException;
    }

    private KeepAliveResponse response(
            long correlationId, long groupId, long[] leaseIds, @Nullable Renewed renewed, @Nullable Throwable failure) {
        KeepAliveResponse.Builder response = KeepAliveResponse.newBuilder().setCorrelationId(correlationId);
        if (renewed == null) {
            Throwable thrown = failure == null ? new IllegalStateException("neither renewed nor failed") : failure;
            ErrorCode reason = UnaryResponder.reason(thrown);
            boolean leaves =
                    reason == ErrorCode.NO_LEADER && reconnects.apply(Event.FAILED_STREAM_RENEWAL) == Action.CLOSE;
            if (ApiErrors.cause(thrown) instanceof RuntimeException cause && (leaves || isCredentialFailure(cause))) {
                setCloseCause(cause);
            }
            return response.setError(ErrorReason.valueOf("ERROR_REASON_" + reason))
                    .build();
        }
        if (groupId != 0) {
            bookmarks.take(renewed.caller(), groupId).ifPresent(response::setBookmarks);
        }
        return response.setHeader(headers.of(renewed.position()))
                .setMembersVersion(headers.membersVersion())
                .addAllExceptions(RenewalMapper.exceptions(leaseIds, renewed))
                .build();
    }
}
