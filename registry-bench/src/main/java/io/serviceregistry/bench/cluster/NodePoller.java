package io.serviceregistry.bench.cluster;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.serviceregistry.bench.load.ClientCredentials;
import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.StatusResponse;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** Retries a gRPC call to a starting node until it returns the expected response. */
final class NodePoller {
    static final Duration TIMEOUT = Duration.ofMinutes(2);
    static final long POLL_NANOS = 50_000_000;

    private NodePoller() {}

    static StatusResponse untilReady(String address, ClientCredentials credentials) {
        return until(
                address,
                credentials,
                AdminServiceGrpc.getStatusMethod(),
                StatusRequest.getDefaultInstance(),
                StatusResponse::getReady);
    }

    /** Repeats a call until its response satisfies the condition, and returns that response. Fails after two minutes. */
    static <Q, R> R until(
            String address,
            ClientCredentials credentials,
            MethodDescriptor<Q, R> method,
            Q request,
            Predicate<R> condition) {
        ManagedChannel channel = GrpcChannels.builderFor(address, credentials).build();
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        Object last = "";
        try {
            while (System.nanoTime() - deadline < 0) {
                try {
                    channel.resetConnectBackoff();
                    R response = ClientCalls.blockingUnaryCall(
                            channel, method, CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.SECONDS), request);
                    if (condition.test(response)) {
                        return response;
                    }
                    last = response;
                } catch (StatusRuntimeException e) {
                    last = e;
                }
                LockSupport.parkNanos(POLL_NANOS);
            }
        } finally {
            channel.shutdownNow();
        }
        throw new IllegalStateException("not ready within " + TIMEOUT + ": " + address + ": " + last);
    }
}
