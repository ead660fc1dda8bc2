package io.serviceregistry.node.peer;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.channel.EventLoop;
import io.serviceregistry.proto.peer.v1.ExchangeRequest;
import io.serviceregistry.proto.peer.v1.ExchangeResponse;
import io.serviceregistry.proto.peer.v1.PeerServiceGrpc;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Multiplexes the calls of one {@link PeerChannel} over long-lived gRPC streams, which cost far less than unary calls. Writes and reads have
 * separate streams, so that a read never waits behind a large batch. Thread-safe: the state is confined to the event loop of the
 * connection.
 *
 * <p>A stream is opened by the first call that needs it. It is retired when its connection is lost or replaced, and when a call times out.
 * A retired stream gets no new calls, and is cancelled once its calls have completed. So a stream to an unresponsive peer buffers requests
 * for at most two timeouts.
 */
final class CallMultiplexer {
    private record PendingCall(
            ExchangeRequest request, CompletableFuture<ExchangeResponse> response, ScheduledFuture<?> timeout) {
        void fail(Status status) {
            response.completeExceptionally(status.asRuntimeException());
        }
    }

    private final PeerChannel link;
    private final EventLoop loop;

    private @Nullable Stream writes;
    private @Nullable Stream reads;
    private long lastId;

    CallMultiplexer(PeerChannel link, EventLoop loop) {
        this.link = link;
        this.loop = loop;
    }

    /** Sends a request. The future completes on the event loop, with a response of the same kind or with the gRPC status of the failure. */
    CompletableFuture<ExchangeResponse> call(ExchangeRequest.Builder request, Duration timeout) {
        CompletableFuture<ExchangeResponse> response = new CompletableFuture<>();
        loop.execute(() -> {
            ExchangeRequest numbered = request.setId(++lastId).build();
            streamFor(numbered).send(numbered, timeout, response);
        });
        return response;
    }

    /** Retires the current streams, so that later calls use the next connection. */
    void onConnectionLost() {
        loop.execute(() -> {
            if (writes != null) {
                writes.retire();
            }
            if (reads != null) {
                reads.retire();
            }
        });
    }

    private Stream streamFor(ExchangeRequest request) {
        if (request.hasForward()) {
            writes = usable(writes);
            return writes;
        }
        reads = usable(reads);
        return reads;
    }

    private Stream usable(@Nullable Stream stream) {
        return stream == null || stream.retired ? new Stream().start() : stream;
    }

    private static boolean matches(ExchangeRequest request, ExchangeResponse response) {
        return switch (response.getResponseCase()) {
            case FORWARD -> request.hasForward();
            case READ_INDEX -> request.hasReadIndex();
            case CURRENT_TERM -> request.hasCurrentTerm();
            case ERROR, RESPONSE_NOT_SET -> false;
        };
    }

    private final class Stream extends ClientCall.Listener<ExchangeResponse> {
        private final ClientCall<ExchangeRequest, ExchangeResponse> grpc =
                link.newCall(PeerServiceGrpc.getExchangeMethod(), CallOptions.DEFAULT);
        private final Map<Long, PendingCall> pending = new LinkedHashMap<>();
        private boolean retired;
        private boolean closed;

        Stream start() {
            grpc.start(this, new Metadata());
            grpc.request(Integer.MAX_VALUE); // responses are processed as they arrive
            return this;
        }

        void send(ExchangeRequest request, Duration timeout, CompletableFuture<ExchangeResponse> response) {
            long id = request.getId();
            var timer = loop.schedule(() -> timedOut(id), timeout.toNanos(), TimeUnit.NANOSECONDS);
            pending.put(id, new PendingCall(request, response, timer));
            grpc.sendMessage(request);
        }

        void retire() {
            retired = true;
            if (pending.isEmpty() && !closed) {
                closed = true;
                grpc.cancel("the stream is no longer used", null);
            }
        }

        @Override
        public void onMessage(ExchangeResponse response) {
            if (loop.inEventLoop()) {
                received(response);
            } else {
                loop.execute(() -> received(response));
            }
        }

        /** Always handles the close in a separate task: gRPC may call this within {@link #start}, before the first call is pending. */
        @Override
        public void onClose(Status status, Metadata trailers) {
            loop.execute(() -> closed(status));
        }

        private void received(ExchangeResponse response) {
            PendingCall call = pending.remove(response.getId());
            if (call == null) {
                return; // the call has timed out
            }
            call.timeout().cancel(false);
            if (retired) {
                retire();
            }
            if (matches(call.request(), response)) {
                link.markResponsive();
                call.response().complete(response);
            } else {
                Status status = response.hasError()
                        ? Status.fromCodeValue(response.getError().getCode())
                                .withDescription(response.getError().getDescription())
                        : Status.INTERNAL.withDescription("the response does not match the request");
                call.fail(status);
            }
        }

        private void timedOut(long id) {
            PendingCall call = pending.remove(id);
            if (call != null) {
                retire();
                call.fail(Status.DEADLINE_EXCEEDED.withDescription("the peer did not respond in time"));
            }
        }

        private void closed(Status status) {
            retired = true;
            closed = true;
            List<PendingCall> calls = List.copyOf(pending.values());
            pending.clear();
            for (PendingCall call : calls) {
                call.timeout().cancel(false);
                link.onFailure(status);
                call.fail(status.isOk() ? Status.INTERNAL : status);
            }
        }
    }
}
