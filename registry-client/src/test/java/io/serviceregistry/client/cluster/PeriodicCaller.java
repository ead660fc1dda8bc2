package io.serviceregistry.client.cluster;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.serviceregistry.client.testkit.NameEchoServer;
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
final class PeriodicCaller implements AutoCloseable {
    private static final long PERIOD_MILLIS = 20;
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(4); // in case a server is unresponsive

    /**
     * The result of one call.
     *
     * @param server the name of the server that responded, or empty if the call failed
     * @param failure the gRPC status of the failure, or empty if the call succeeded
     */
    record CallResult(long startNanos, String server, String failure) {}

    private final ManagedChannel channel;
    private final Queue<CallResult> calls = new ConcurrentLinkedQueue<>();
    private final Set<Long> inFlight = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ScheduledExecutorService callers = Executors.newScheduledThreadPool(32);

    PeriodicCaller(ManagedChannel channel) {
        this.channel = channel;
        // Run calls concurrently, so that a hung call does not delay the next one.
        var unused =
                timer.scheduleAtFixedRate(() -> callers.execute(this::call), 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Returns the completed calls that started at or after the given time. */
    List<CallResult> since(long nanos) {
        return calls.stream().filter(call -> call.startNanos() - nanos >= 0).toList();
    }

    /** Returns the failed calls that started at or after the given time. */
    List<CallResult> failuresSince(long nanos) {
        return since(nanos).stream().filter(call -> !call.failure().isEmpty()).toList();
    }

    /** Returns true if the last {@code time} lies after {@code since}, had at least one call, and all its calls succeeded. */
    boolean succeededFor(Duration time, long since) {
        long from = System.nanoTime() - time.toNanos();
        return from - since >= 0
                && inFlight.stream().noneMatch(start -> start - from >= 0)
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
        inFlight.add(start);
        try {
            calls.add(new CallResult(start, NameEchoServer.fetchName(channel, CALL_TIMEOUT), ""));
        } catch (StatusRuntimeException e) {
            calls.add(new CallResult(start, "", e.getStatus().toString()));
        } finally {
            inFlight.remove(start);
        }
    }
}
