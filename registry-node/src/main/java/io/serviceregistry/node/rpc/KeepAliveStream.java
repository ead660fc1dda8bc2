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
 * One stream of renewals: every request is answered, in the order of the requests.
 *
 * <p>At most {@link #MAX_OUTSTANDING} requests are taken and not yet answered; a caller that does not read its answers is
 * not read either. What keeps a request from being renewed is said in its answer, and the stream goes on; a request that
 * breaks the rules ends the stream, after the answers before it, and so does the node when it stops.
 *
 * <p>An answer is sent when it is done, also to a caller who does not read. As bytes it counts in the response budget
 * ({@link BudgetedCalls}); as objects here it would take several times as much, and count nowhere.
 *
 * <p>Requests arrive on the call's thread, outcomes on others; the lock keeps the order of the answers.
 */
final class KeepAliveStream implements StreamObserver<KeepAliveRequest> {
    /** With one request per tick, some seconds of them. */
    static final int MAX_OUTSTANDING = 64;

    /** gRPC hands each {@code request} to the thread of the connection, and its messages back to the call's. */
    static final int ASKED_FOR_AT_ONCE = 16;

    private final ServerCallStreamObserver<KeepAliveResponse> caller;
    private final Registrations registrations;
    private final HeaderMapper headers;
    private final KeepAliveStreams all;
    private final Queue<CompletableFuture<KeepAliveResponse>> unanswered = new ArrayDeque<>();
    private @Nullable RuntimeException ending; // with which it ends, and takes no more requests
    private int answered; // since more requests were asked for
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

    /** Begins a stream, one of {@code all}; called in the method that begins the call. */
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
        // The request itself is not kept: with fields that nobody knows it may take many megabytes.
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

    /** Takes no more requests, and ends with this when those taken are answered. */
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

    /** A stream cannot show another token, so its caller needs a new one. Only callers in doubt meet a bound of those who wait. */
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
