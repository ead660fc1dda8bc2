package io.serviceregistry.examples.order;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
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
final class Orders {

    private static final int MAX_CENTS = 100_00;

    private final Channel channel;
    private final boolean mayRepeat;
    private final Tally tally;
    private final Set<CompletableFuture<Void>> inFlight = ConcurrentHashMap.newKeySet();

    /**
     * @param mayRepeat whether to retry a charge once if its response breaks off after the headers
     */
    Orders(Channel channel, boolean mayRepeat, Tally tally) {
        this.channel = channel;
        this.mayRepeat = mayRepeat;
        this.tally = tally;
    }

    /** Places one order asynchronously, and records its result in the order statistics. */
    void place() {
        ChargeRequest request = ChargeRequest.newBuilder()
                .setOrderId(UUID.randomUUID().toString()) // the same for all attempts
                .setAmountCents(ThreadLocalRandom.current().nextInt(1, MAX_CENTS))
                .build();
        CompletableFuture<Void> tallied = new CompletableFuture<>();
        inFlight.add(tallied);
        var unused = tallied.thenRun(() -> inFlight.remove(tallied));
        charge(request, mayRepeat, tallied);
    }

    /** Waits until all in-flight orders have completed, or until the timeout elapses. */
    void finish(Duration patience) {
        CompletableFuture.allOf(inFlight.toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, patience.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    private void charge(ChargeRequest request, boolean repeat, CompletableFuture<Void> tallied) {
        ClientCall<ChargeRequest, ChargeResponse> call =
                channel.newCall(PaymentServiceGrpc.getChargeMethod(), CallOptions.DEFAULT);
        ClientCall.Listener<ChargeResponse> listener = new ClientCall.Listener<>() {
            private boolean begun;
            private @Nullable ChargeResponse charged;

            @Override
            public void onHeaders(Metadata headers) {
                begun = true;
            }

            @Override
            public void onMessage(ChargeResponse answer) {
                charged = answer;
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                if (charged != null) {
                    tally.charged(charged.getChargedBy());
                } else if (begun && repeat && PaymentCalls.GONE.contains(status.getCode())) {
                    charge(request, false, tallied);
                    return;
                } else {
                    tally.failed(status);
                }
                tallied.complete(null);
            }
        };
        call.start(listener, new Metadata());
        call.request(1);
        call.sendMessage(request);
        call.halfClose();
    }
}
