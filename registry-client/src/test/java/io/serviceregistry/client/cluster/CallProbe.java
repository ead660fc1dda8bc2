package io.serviceregistry.client.cluster;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.serviceregistry.client.testkit.NamedServer;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Makes a call on one channel every 20 ms, without retries, and records each result. */
final class CallProbe implements AutoCloseable {
    private static final long PERIOD_MILLIS = 20;
    private static final Duration PATIENCE = Duration.ofSeconds(4); // in case a server is unresponsive

    /**
     * The result of one call.
     *
     * @param answeredBy the name of the server that responded, or empty if the call failed
     * @param failure the gRPC status of the failure, or empty if the call succeeded
     */
    record Call(long startNanos, String answeredBy, String failure) {}

    private final ManagedChannel channel;
    private final Queue<Call> calls = new ConcurrentLinkedQueue<>();
    private final Set<Long> underway = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ScheduledExecutorService callers = Executors.newScheduledThreadPool(32);

    CallProbe(ManagedChannel channel) {
        this.channel = channel;
        // Run calls concurrently, so that a hung call does not delay the next one.
        var unused =
                timer.scheduleAtFixedRate(() -> callers.execute(this::call), 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Returns the completed calls that started at or after the given time. */
    List<Call> since(long nanos) {
        return calls.stream().filter(call -> call.startNanos() - nanos >= 0).toList();
    }

    /** Returns the failed calls that started at or after the given time. */
    List<Call> failuresSince(long nanos) {
        return since(nanos).stream().filter(call -> !call.failure().isEmpty()).toList();
    }

    /** Returns true if the last {@code time} lies after {@code since}, had at least one call, and all its calls succeeded. */
    boolean isWell(Duration time, long since) {
        long from = System.nanoTime() - time.toNanos();
        return from - since >= 0
                && underway.stream().noneMatch(start -> start - from >= 0)
                && !since(from).isEmpty()
                && failuresSince(from).isEmpty();
    }

    @Override
    public void close() {
        timer.shutdownNow();
        callers.shutdownNow();
    }

    private void call() {
        long start = System.nanoTime();
        underway.add(start);
        try {
            calls.add(new Call(start, NamedServer.who(channel, PATIENCE), ""));
        } catch (StatusRuntimeException e) {
            calls.add(new Call(start, "", e.getStatus().toString()));
        } finally {
            underway.remove(start);
        }
    }
}
