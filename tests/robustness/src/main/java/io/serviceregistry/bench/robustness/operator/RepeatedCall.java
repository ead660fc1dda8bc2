package io.serviceregistry.bench.robustness.operator;

import io.grpc.MethodDescriptor;
import io.serviceregistry.bench.load.GrpcErrorDetailsReader;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A request that is repeated until it succeeds. It makes progress only in {@link #poll}, so that the caller can supervise the nodes meanwhile. */
final class RepeatedCall<Q, R> {
    private static final Duration DEADLINE = Duration.ofSeconds(30);
    private static final long RETRY_NANOS = Duration.ofMillis(200).toNanos();

    private final Supplier<Optional<SupervisedMachine>> target;
    private final MethodDescriptor<Q, R> method;
    private final Q request;
    private @Nullable CompletableFuture<R> pending;
    private @Nullable R response;
    private long nextNanos = System.nanoTime();
    private String lastFailure = "";

    /** @param target returns the node for the next attempt, or empty if there is none yet */
    RepeatedCall(Supplier<Optional<SupervisedMachine>> target, MethodDescriptor<Q, R> method, Q request) {
        this.target = target;
        this.method = method;
        this.request = request;
    }

    /** Repeats a request on the current leader until it succeeds, and returns the response. */
    static <Q, R> R onLeader(SupervisedMachines machines, MethodDescriptor<Q, R> method, Q request) {
        return new RepeatedCall<>(machines::findLeader, method, request).await(machines);
    }

    /** Starts an attempt if one is due, and returns true if an attempt has succeeded. Does not block. */
    boolean poll() {
        if (pending == null && System.nanoTime() - nextNanos >= 0) {
            pending = target.get()
                    .map(machine -> machine.client().call(method, request, DEADLINE))
                    .orElse(null);
        } else if (pending != null && pending.isDone()) {
            try {
                response = pending.join();
            } catch (CompletionException e) {
                lastFailure = GrpcErrorDetailsReader.cause(e).toString();
                nextNanos = System.nanoTime() + RETRY_NANOS;
                pending = null;
            }
        }
        return response != null;
    }

    R await(SupervisedMachines machines) {
        awaitUnless(machines, () -> false);
        return Objects.requireNonNull(response);
    }

    /** Waits until an attempt succeeds, or until {@code tookEffect} shows that a failed attempt has had the intended effect. */
    void awaitUnless(SupervisedMachines machines, BooleanSupplier tookEffect) {
        try {
            machines.await(
                    "a response to " + method.getBareMethodName(),
                    () -> poll() || (pending == null && !lastFailure.isEmpty() && tookEffect.getAsBoolean()));
        } catch (IllegalStateException e) {
            throw lastFailure.isEmpty()
                    ? e
                    : new IllegalStateException(e.getMessage() + "; last failure: " + lastFailure, e);
        }
    }
}
