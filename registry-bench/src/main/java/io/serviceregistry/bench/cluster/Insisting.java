package io.serviceregistry.bench.cluster;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.serviceregistry.bench.load.Channels;
import io.serviceregistry.bench.load.Credentials;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.StatusResponse;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** Retries a gRPC call to a starting node until it returns the expected response. */
final class Insisting {
    static final Duration PATIENCE = Duration.ofMinutes(2);
    static final long LOOK_AGAIN_NANOS = 50_000_000;

    private Insisting() {}

    static StatusResponse untilReady(String address, Credentials credentials) {
        return until(
                address,
                credentials,
                AdminServiceGrpc.getStatusMethod(),
                StatusRequest.getDefaultInstance(),
                StatusResponse::getReady);
    }

    /** Repeats a call until its response satisfies the condition, and returns that response. Fails after two minutes. */
    static <Q, R> R until(
            String address, Credentials credentials, MethodDescriptor<Q, R> method, Q request, Predicate<R> wanted) {
        ManagedChannel channel = Channels.to(address, credentials).build();
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        Object last = "";
        try {
            while (System.nanoTime() - deadline < 0) {
                try {
                    channel.resetConnectBackoff();
                    R answer = ClientCalls.blockingUnaryCall(
                            channel, method, CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.SECONDS), request);
                    if (wanted.test(answer)) {
                        return answer;
                    }
                    last = answer;
                } catch (StatusRuntimeException e) {
                    last = e;
                }
                LockSupport.parkNanos(LOOK_AGAIN_NANOS);
            }
        } finally {
            channel.shutdownNow();
        }
        throw new IllegalStateException("not ready within " + PATIENCE + ": " + address + ": " + last);
    }
}
