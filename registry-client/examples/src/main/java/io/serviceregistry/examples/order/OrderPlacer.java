package io.serviceregistry.examples.order;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.serviceregistry.examples.proto.v1.ChargeRequest;
import io.serviceregistry.examples.proto.v1.ChargeResponse;
import io.serviceregistry.examples.proto.v1.PaymentServiceGrpc;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Places orders through an ordinary gRPC client that is unaware of the registry. Thread-safe.
 *
 * <p>The channel handles deadlines and retries, with one exception: gRPC never retries a call after it has received the response headers
 * ({@code RetriableStream.headersRead} commits it), and an instance can die between sending the headers and the message.
 */
final class OrderPlacer {

    private static final int MAX_CENTS = 100_00;

    private final ManagedChannel channel;
    private final boolean mayRetry;
    private final OrderStats stats;
    private final Set<CompletableFuture<Status>> inFlight = ConcurrentHashMap.newKeySet();
    private volatile boolean hasConnected;

    /**
     * @param mayRetry whether to retry a charge once if its response breaks off after the headers
     */
    OrderPlacer(ManagedChannel channel, boolean mayRetry, OrderStats stats) {
        this.channel = channel;
        this.mayRetry = mayRetry;
        this.stats = stats;
    }

    /** Places one order, unless no payment instance has been reachable yet: this service may start before them. */
    void placeOnceConnected() {
        if (hasConnected || channel.getState(true) == ConnectivityState.READY) {
            hasConnected = true;
            var unused = place();
        }
    }

    /** Places one order asynchronously, and records its result in the order statistics. The future never fails. */
    CompletableFuture<Status> place() {
        ChargeRequest request = ChargeRequest.newBuilder()
                .setOrderId(UUID.randomUUID().toString()) // the same for all attempts
                .setAmountCents(ThreadLocalRandom.current().nextInt(1, MAX_CENTS))
                .build();
        CompletableFuture<Status> recorded = new CompletableFuture<>();
        inFlight.add(recorded);
        var unused = recorded.thenRun(() -> inFlight.remove(recorded));
        charge(request, mayRetry, recorded);
        return recorded;
    }

    /** Waits until all in-flight orders have completed, or until the timeout elapses. */
    void awaitCompletion(Duration timeout) {
        CompletableFuture.allOf(inFlight.toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    private void charge(ChargeRequest request, boolean retry, CompletableFuture<Status> recorded) {
        ClientCall<ChargeRequest, ChargeResponse> call =
                channel.newCall(PaymentServiceGrpc.getChargeMethod(), CallOptions.DEFAULT);
        ClientCall.Listener<ChargeResponse> listener = new ClientCall.Listener<>() {
            private boolean headersReceived;
            private @Nullable ChargeResponse charged;

            @Override
            public void onHeaders(Metadata headers) {
                headersReceived = true;
            }

            @Override
            public void onMessage(ChargeResponse response) {
                charged = response;
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                if (charged != null) {
                    stats.charged(charged.getChargedBy());
                } else if (headersReceived
                        && retry
                        && PaymentServiceConfig.RETRYABLE_CODES.contains(status.getCode())) {
                    charge(request, false, recorded);
                    return;
                } else {
                    stats.failed(status);
                }
                recorded.complete(charged != null ? Status.OK : status);
            }
        };
        call.start(listener, new Metadata());
        call.request(1);
        call.sendMessage(request);
        call.halfClose();
    }
}
