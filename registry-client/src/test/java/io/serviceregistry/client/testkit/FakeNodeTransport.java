package io.serviceregistry.client.testkit;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.serviceregistry.client.internal.call.AttemptFailure;
import io.serviceregistry.client.internal.call.NodeTransport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Fake nodes that handle unary calls in virtual time, as scripted by the test. Records every attempt. */
public final class FakeNodeTransport implements NodeTransport {

    /** A fake node's reaction to one request. */
    public sealed interface Reply {
        /** Responds after a delay, or fails the call if the response is a StatusRuntimeException. */
        record After(Duration delay, Object response) implements Reply {}

        /** Accepts the request and never responds. */
        record NoResponse() implements Reply {}

        /** Refuses the connection. */
        record ConnectionRefused() implements Reply {}
    }

    /** A recorded attempt. */
    public record Sent(long atNanos, String address, String method, Object request) {}

    private final ManualScheduler scheduler;
    private final Map<String, Function<Object, Reply>> nodes = new HashMap<>();
    private final List<Sent> sent = new ArrayList<>();

    public FakeNodeTransport(ManualScheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Sets the script of a node. Nodes without a script refuse connections. */
    public void node(String address, Function<Object, Reply> behavior) {
        nodes.put(address, behavior);
    }

    public List<Sent> sent() {
        return sent;
    }

    /** Returns a reply that arrives after one millisecond. */
    public static Reply response(Object response) {
        return new Reply.After(Duration.ofMillis(1), response);
    }

    @Override
    public <Q, R> CompletableFuture<R> send(
            String address, MethodDescriptor<Q, R> method, Q request, long timeoutNanos) {
        sent.add(new Sent(scheduler.nowNanos(), address, String.valueOf(method.getBareMethodName()), request));
        CompletableFuture<R> future = new CompletableFuture<>();
        Function<Object, Reply> behavior = nodes.getOrDefault(address, unused -> new Reply.ConnectionRefused());
        Reply reply = behavior.apply(request);
        scheduler.schedule(timeoutNanos, () -> fail(future, Status.DEADLINE_EXCEEDED, true));
        if (reply instanceof Reply.ConnectionRefused) {
            scheduler.execute(() -> fail(future, Status.UNAVAILABLE.withDescription("refused"), false));
        } else if (reply instanceof Reply.After after) {
            scheduler.schedule(after.delay().toNanos(), () -> complete(future, method, after.response()));
        }
        return future;
    }

    private static <Q, R> void complete(CompletableFuture<R> future, MethodDescriptor<Q, R> method, Object response) {
        if (response instanceof StatusRuntimeException error) {
            future.completeExceptionally(new AttemptFailure(error.getStatus(), error.getTrailers(), true));
            return;
        }
        // Serialize and parse, so that a response of the wrong type fails here and not in the code under test.
        @Nullable
        R typed = method.parseResponse(
                ((com.google.protobuf.Message) response).toByteString().newInput());
        future.complete(typed);
    }

    private static void fail(CompletableFuture<?> future, Status status, boolean wasSent) {
        future.completeExceptionally(new AttemptFailure(status, null, wasSent));
    }
}
