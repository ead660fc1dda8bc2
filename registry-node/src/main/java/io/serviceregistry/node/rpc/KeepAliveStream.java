package io.serviceregistry.node.rpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.door.Failures;
import io.serviceregistry.node.door.Failures.Kind;
import io.serviceregistry.node.door.HeaderMapper;
import io.serviceregistry.node.service.DeniedException;
import io.serviceregistry.node.service.InvalidFieldException;
import io.serviceregistry.node.service.NotServingException;
import io.serviceregistry.node.service.Registrations;
import io.serviceregistry.node.service.Registrations.Renewed;
import io.serviceregistry.node.service.TooManyWaitingException;
import io.serviceregistry.proto.v1.KeepAliveRequest;
import io.serviceregistry.proto.v1.KeepAliveResponse;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One bidirectional stream of lease renewals. Each request gets one response, in request order.
 *
 * <p>At most {@link #MAX_OUTSTANDING} requests are pending, and no more are read while the client is not reading responses. A failed
 * renewal is reported in its response, and the stream stays open. An invalid request, a credential failure or a node shutdown closes the
 * stream after the pending responses.
 *
 * <p>Each response is sent as soon as it is complete, even if the client is not reading. Once encoded, it counts as response memory
 * ({@link BudgetedCalls}); queued here as an object, it would be several times larger and not counted.
 *
 * <p>Requests arrive on the call's thread and results on other threads. The lock keeps the responses in order.
 */
final class KeepAliveStream implements StreamObserver<KeepAliveRequest> {
    /** Maximum number of pending renewal requests per stream: a few seconds' worth at one request per tick. */
    static final int MAX_OUTSTANDING = 64;

    /**
     * Minimum number of messages to request from gRPC at once, because each {@code request} call costs a switch to the event loop and back.
     */
    static final int ASKED_FOR_AT_ONCE = 16;

    private final ServerCallStreamObserver<KeepAliveResponse> caller;
    private final Registrations registrations;
    private final HeaderMapper headers;
    private final KeepAliveStreams all;
    private final Queue<CompletableFuture<KeepAliveResponse>> unanswered = new ArrayDeque<>();
    private @Nullable RuntimeException ending; // if set, new requests are ignored
    private int answered; // since messages were last requested
    private boolean callerDone;
    private boolean closed;

    private KeepAliveStream(
            ServerCallStreamObserver<KeepAliveResponse> caller,
            Registrations registrations,
            HeaderMapper headers,
            KeepAliveStreams all) {
        this.caller = caller;
        this.registrations = registrations;
        this.headers = headers;
        this.all = all;
    }

    /** Opens a renewal stream and adds it to {@code all}. Must be called from the gRPC service method, before it returns. */
    static StreamObserver<KeepAliveRequest> open(
            ServerCallStreamObserver<KeepAliveResponse> caller,
            Registrations registrations,
            HeaderMapper headers,
            KeepAliveStreams all) {
        KeepAliveStream stream = new KeepAliveStream(caller, registrations, headers, all);
        caller.disableAutoRequest();
        caller.setOnReadyHandler(stream::answerWhatIsDone);
        caller.setOnCancelHandler(stream::close);
        caller.request(MAX_OUTSTANDING);
        all.opened(stream);
        return stream;
    }

    @Override
    public void onNext(KeepAliveRequest request) {
        // Do not retain the request: its unknown fields may take many megabytes.
        long correlationId = request.getCorrelationId();
        long[] leaseIds = RequestMapper.leaseIds(request.getLeaseIdsList());
        CompletableFuture<Renewed> renewed;
        synchronized (this) {
            if (closed || ending != null) {
                return;
            }
            try {
                renewed = registrations.renew(Callers.current(), leaseIds);
            } catch (InvalidFieldException e) {
                ending = e;
                renewed = null;
            } catch (RuntimeException e) {
                renewed = CompletableFuture.failedFuture(e);
            }
            if (renewed != null) {
                CompletableFuture<KeepAliveResponse> response =
                        renewed.handle((outcome, failure) -> response(correlationId, leaseIds, outcome, failure));
                unanswered.add(response);
                var unused = response.thenRun(this::answerWhatIsDone);
            }
        }
        answerWhatIsDone();
    }

    @Override
    public void onError(Throwable gone) {
        close();
    }

    @Override
    public void onCompleted() {
        synchronized (this) {
            callerDone = true;
        }
        answerWhatIsDone();
    }

    /** Stops accepting requests, and closes the stream with the given error after the pending responses are sent. */
    void end(RuntimeException cause) {
        endAfterAnswers(cause);
        answerWhatIsDone();
    }

    private synchronized void endAfterAnswers(RuntimeException cause) {
        ending = ending == null ? cause : ending;
    }

    private synchronized void close() {
        closed = true;
        unanswered.clear();
        all.closed(this);
    }

    private synchronized void answerWhatIsDone() {
        for (CompletableFuture<KeepAliveResponse> first = unanswered.peek();
                !closed && first != null && first.isDone();
                first = unanswered.peek()) {
            unanswered.remove();
            caller.onNext(first.join());
            answered++;
        }
        if (!closed && answered >= ASKED_FOR_AT_ONCE && caller.isReady()) {
            caller.request(answered);
            answered = 0;
        }
        if (closed || !unanswered.isEmpty()) {
            return;
        }
        if (ending != null) {
            close();
            caller.onError(StatusMapper.toStatus(ending, Kind.WRITE));
        } else if (callerDone) {
            close();
            caller.onCompleted();
        }
    }

    /**
     * Returns whether a renewal failed because of the caller's credentials. Such a failure closes the stream, because a stream cannot
     * change its token. The limit on waiting calls is included, as only callers with unverified credentials reach it.
     */
    private static boolean isOfItsCredentials(RuntimeException failure) {
        return (failure instanceof DeniedException denied && denied.reason() == DeniedException.Reason.UNAUTHENTICATED)
                || (failure instanceof NotServingException unknown
                        && unknown.reason() == NotServingException.Reason.CANNOT_TELL)
                || failure instanceof TooManyWaitingException;
    }

    private KeepAliveResponse response(
            long correlationId, long[] leaseIds, @Nullable Renewed renewed, @Nullable Throwable failure) {
        KeepAliveResponse.Builder response = KeepAliveResponse.newBuilder().setCorrelationId(correlationId);
        if (renewed == null) {
            Throwable thrown = failure == null ? new IllegalStateException("neither renewed nor failed") : failure;
            if (Failures.cause(thrown) instanceof RuntimeException cause && isOfItsCredentials(cause)) {
                endAfterAnswers(cause);
            }
            return response.setError(UnaryCall.reason(thrown)).build();
        }
        return response.setHeader(headers.of(renewed.position()))
                .addAllExceptions(RenewalMapper.exceptions(leaseIds, renewed))
                .build();
    }
}
