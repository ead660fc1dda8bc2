package io.serviceregistry.client.internal.call;

import io.grpc.MethodDescriptor;
import java.util.concurrent.CompletableFuture;

/** Sends one request to one node. Implemented over gRPC, and by a scripted fake in tests. */
public interface NodeTransport {

    /**
     * Sends a request without blocking. The future completes within about {@code timeoutNanos}, with the response or an
     * {@link AttemptFailure}. Cancelling the future cancels the attempt.
     *
     * @param address the node's "host:port"
     */
    <Q, R> CompletableFuture<R> send(String address, MethodDescriptor<Q, R> method, Q request, long timeoutNanos);
}
