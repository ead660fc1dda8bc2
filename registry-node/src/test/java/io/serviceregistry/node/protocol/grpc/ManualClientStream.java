package io.serviceregistry.node.protocol.grpc;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A client-side gRPC stream that reads a response only when the test requests one. */
final class ManualClientStream<Q, R> {
    private static final int TIMEOUT_SECONDS = 30;

    private final BlockingQueue<R> responses = new LinkedBlockingQueue<>();
    private final CompletableFuture<Status> end = new CompletableFuture<>();
    private final ClientCall<Q, R> call;

    ManualClientStream(Channel channel, MethodDescriptor<Q, R> method, CallOptions options) {
        call = channel.newCall(method, options);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(R response) {
                        responses.add(response);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        end.complete(status);
                    }
                },
                new Metadata());
    }

    ManualClientStream<Q, R> send(Q request, int times) {
        for (int i = 0; i < times; i++) {
            call.sendMessage(request);
        }
        return this;
    }

    ManualClientStream<Q, R> halfClose() {
        call.halfClose();
        return this;
    }

    R receive() throws InterruptedException {
        call.request(1);
        return Objects.requireNonNull(responses.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS), "an answer");
    }

    /** Reads all remaining responses and returns the final status, which gRPC delivers only after them. */
    Status.Code awaitStatus() throws Exception {
        call.request(Integer.MAX_VALUE);
        return end.get(TIMEOUT_SECONDS, TimeUnit.SECONDS).getCode();
    }
}
