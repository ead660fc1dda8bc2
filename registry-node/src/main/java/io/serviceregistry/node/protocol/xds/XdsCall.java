package io.serviceregistry.node.protocol.xds;

import com.google.protobuf.ByteString;
import io.serviceregistry.node.api.error.NotFreshEnoughException;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.api.operation.AdmissionControl;
import io.serviceregistry.node.api.operation.AuthorizedStream;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.consumer.ConsumerProtocol;
import io.serviceregistry.node.net.limits.MemoryReservation;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.common.BidiStreamMethod;
import io.serviceregistry.node.watch.WatchSlotOwner;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The life cycle of one ADS call. Requests are parsed and the caller is admitted on the transport's threads, and everything else happens on
 * the xDS thread. The next request is read only after the previous one was applied, so a call has at most one in that thread's queue.
 */
final class XdsCall implements BidiStreamMethod.Listener, WatchSlotOwner {
    private static final Logger LOG = LoggerFactory.getLogger(XdsCall.class);

    private final XdsServer server;
    private final ApiCaller caller;
    private final MemoryReservation reservation;
    private final BidiStreamMethod.Call transport;
    private final CompletableFuture<Void> sentAway = new CompletableFuture<>(); // cancelled when the call ends

    /** Confined to the transport's callbacks, like the next field. */
    private final XdsRequestParser parser = new XdsRequestParser();

    private boolean hadRequest;

    /** True from the arrival of a request until it has been applied. */
    private volatile boolean requestPending;

    /** Null before the caller is admitted, and after the call has ended. This field and the following ones are confined to the xDS thread. */
    private @Nullable XdsStream stream;

    /** Handles the rest of a call that is closed for all other purposes, or null. */
    private @Nullable XdsStreamRejection rejection;

    private boolean memoryGranted;
    private boolean halfClosed;
    private boolean closed;

    XdsCall(XdsServer server, ApiCaller caller, MemoryReservation reservation, BidiStreamMethod.Call transport) {
        this.server = server;
        this.caller = caller;
        this.reservation = reservation;
        this.transport = transport;
    }

    @Override
    public void onRequest(ByteString encoded) {
        requestPending = true;
        try {
            XdsMessageReader message = new XdsMessageReader(encoded);
            XdsRequest request = parser.parse(message);
            if (hadRequest) {
                Runnable releaseRequest = server.reserveRequest(request);
                server.execute(() -> {
                    releaseRequest.run();
                    if (rejection != null) {
                        rejection.answer(request);
                    } else {
                        run(() -> apply(request));
                    }
                });
            } else {
                hadRequest = true;
                admit(message.message(XdsField.REQUEST_NODE), request);
            }
        } catch (RuntimeException e) {
            end(e);
        }
    }

    @Override
    public void onReady() {
        post(() -> withStream(XdsStream::resume));
    }

    /** Closes the call once the client has its responses, so that a tool such as grpcurl can send one request and read the result. */
    @Override
    public void onHalfClose() {
        post(() -> halfClosed = true);
        endRejection();
    }

    @Override
    public void onClose() {
        post(this::release);
    }

    @Override
    public void end(RuntimeException cause) {
        post(() -> close(cause));
        endRejection();
    }

    /** Runs a task unless the call has ended. An exception closes this call only. */
    void run(Runnable task) {
        if (closed) {
            return;
        }
        try {
            task.run();
            if (memoryGranted && (stream == null || stream.isIdle() || !isReady())) {
                releaseUnusedMemory();
            }
            if (halfClosed && !requestPending && (stream == null || stream.isIdle())) {
                close(null);
            }
        } catch (RuntimeException e) {
            close(e);
        }
    }

    /** Like {@link #run}, for a task that is needed only if the caller has been admitted. */
    void withStream(Consumer<XdsStream> task) {
        XdsStream admitted = stream;
        if (admitted != null) {
            run(() -> task.accept(admitted));
        }
    }

    boolean isReady() {
        return transport.isReady();
    }

    /** Tries to reserve response memory. If this returns false, the stream is resumed when a retry may succeed. */
    boolean tryReserve(int bytes) {
        memoryGranted = false;
        return reservation.tryReservePart(
                bytes,
                () -> post(() -> {
                    memoryGranted = true;
                    withStream(XdsStream::resume);
                }));
    }

    /** Returns memory that was granted for a response that is no longer needed. Another type may have waited for it, and tries again. */
    void releaseUnusedMemory() {
        if (memoryGranted) {
            memoryGranted = false;
            reservation.cancelEstimate();
            withStream(XdsStream::resume);
        }
    }

    void send(ByteString response) {
        transport.send(response);
    }

    void close(@Nullable Throwable cause) {
        if (!closed) {
            release();
            reservation.cancelEstimate();
            try {
                transport.close(cause);
            } catch (RuntimeException e) {
                LOG.error("Failed to notify an xDS client that its stream was closed", e);
            }
        }
    }

    private void admit(XdsMessageReader node, XdsRequest first) {
        XdsClientInfo client = XdsClientInfo.parse(node, caller.address());
        ApiCaller withToken = new ApiCaller(
                caller.address(),
                caller.timeout(),
                caller.credentials().withFallbackToken(XdsClientInfo.token(node)),
                ConsumerProtocol.XDS);
        Runnable releaseRequest = server.reserveRequest(first);
        var unused = CompletableFuture.completedFuture(withToken)
                .thenCompose(identified -> server.admit(identified, this))
                .whenComplete((access, failure) -> server.execute(() -> {
                    releaseRequest.run();
                    if (access == null) {
                        reject(client, first, failure);
                    } else {
                        start(access, client, first);
                    }
                }));
    }

    private void start(AuthorizedStream access, XdsClientInfo client, XdsRequest first) {
        if (closed) {
            access.close();
            return;
        }
        stream = new XdsStream(server, this, access, client);
        server.counters().addStreams(1);
        var unused = sentAway.thenRun(() -> post(() -> close(AdmissionControl.sentAway(caller.reconnect()))));
        caller.reconnect().completeWhenRaised(sentAway);
        run(() -> {
            try {
                apply(first);
            } catch (NotServingException | NotFreshEnoughException e) {
                reject(client, first, e);
            }
        });
    }

    private void reject(XdsClientInfo client, XdsRequest first, Throwable failure) {
        server.counters().onStreamRejected(client, failure);
        Throwable cause = ApiErrors.cause(failure);
        // Other errors would recur on every node, and the client reports them only if the stream had no response.
        boolean otherNodeMayServe = cause instanceof NotServingException || cause instanceof NotFreshEnoughException;
        if (otherNodeMayServe && !closed && !halfClosed && client.library() == XdsClientInfo.Library.GRPC_NODE_JS) {
            release();
            rejection = new XdsStreamRejection(transport, failure, () -> {});
            rejection.answer(first);
        } else {
            close(failure);
        }
    }

    private void endRejection() {
        server.execute(() -> {
            if (rejection != null) {
                rejection.onHalfClose();
            }
        });
    }

    private void apply(XdsRequest request) {
        Objects.requireNonNull(stream).onRequest(request);
        requestPending = false;
        transport.requestNext();
    }

    private void release() {
        closed = true;
        sentAway.cancel(false);
        server.remove(this);
        if (stream != null) {
            stream.close();
            stream = null;
            server.counters().addStreams(-1);
        }
    }

    private void post(Runnable task) {
        server.execute(() -> run(task));
    }
}
