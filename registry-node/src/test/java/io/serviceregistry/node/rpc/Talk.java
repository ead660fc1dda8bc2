package io.serviceregistry.node.rpc;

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
final class Talk<Q, R> {
    private static final int PATIENCE_SECONDS = 30;

    private final BlockingQueue<R> answers = new LinkedBlockingQueue<>();
    private final CompletableFuture<Status> end = new CompletableFuture<>();
    private final ClientCall<Q, R> call;

    Talk(Channel channel, MethodDescriptor<Q, R> method, CallOptions options) {
        call = channel.newCall(method, options);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(R answer) {
                        answers.add(answer);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        end.complete(status);
                    }
                },
                new Metadata());
    }

    Talk<Q, R> say(Q request, int times) {
        for (int i = 0; i < times; i++) {
            call.sendMessage(request);
        }
        return this;
    }

    Talk<Q, R> finish() {
        call.halfClose();
        return this;
    }

    R take() throws InterruptedException {
        call.request(1);
        return Objects.requireNonNull(answers.poll(PATIENCE_SECONDS, TimeUnit.SECONDS), "an answer");
    }

    /** Reads all remaining responses and returns the final status, which gRPC delivers only after them. */
    Status.Code awaitEnd() throws Exception {
        call.request(Integer.MAX_VALUE);
        return end.get(PATIENCE_SECONDS, TimeUnit.SECONDS).getCode();
    }
}
