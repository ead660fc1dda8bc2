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
 * Places orders: an ordinary gRPC client that knows nothing of the registry. Thread-safe.
 *
 * <p>Deadline and retry are the channel's, with one exception. gRPC repeats no call whose answer has begun ({@code
 * RetriableStream.headersRead} commits it), and an instance can die between the headers of its answer and the rest.
 */
final class Orders {

    private static final int MAX_CENTS = 100_00;

    private final Channel channel;
    private final boolean mayRepeat;
    private final Tally tally;
    private final Set<CompletableFuture<Void>> inFlight = ConcurrentHashMap.newKeySet();

    /** @param mayRepeat whether a charge whose answer breaks off is asked for once more */
    Orders(Channel channel, boolean mayRepeat, Tally tally) {
        this.channel = channel;
        this.mayRepeat = mayRepeat;
        this.tally = tally;
    }

    /** Places one. Returns at once; the tally is told how it went. */
    void place() {
        ChargeRequest request = ChargeRequest.newBuilder()
                .setOrderId(UUID.randomUUID().toString()) // of the order, not of the attempt
                .setAmountCents(ThreadLocalRandom.current().nextInt(1, MAX_CENTS))
                .build();
        CompletableFuture<Void> tallied = new CompletableFuture<>();
        inFlight.add(tallied);
        var unused = tallied.thenRun(() -> inFlight.remove(tallied));
        charge(request, mayRepeat, tallied);
    }

    /** Waits until the tally knows of all that were placed, for so long at most. */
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
