package io.serviceregistry.bench.benchmark.compare;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.serviceregistry.bench.load.DaemonThreadFactories;
import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.bench.load.LoadDriver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;

/**
 * A client that writes sequentially and retries each failed write on the next node, so it observes an outage as an application would. Its
 * thread runs from construction until {@link #close}.
 */
final class FailoverProbeWriter implements AutoCloseable {
    /** Deadline of one attempt. Above the write latency on a busy machine; limits how much a stalled node adds to the measured outage. */
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofMillis(300);

    private static final long PAUSE_NANOS = 10_000_000;

    private final BenchmarkedGrpcCluster contender;
    private final List<ManagedChannel> channels;
    private final List<Long> ackNanos = new ArrayList<>(); // guarded by itself
    private final ExecutorService thread =
            Executors.newSingleThreadExecutor(DaemonThreadFactories.named("outage-writer"));
    private final LoadDriver driver;
    private long number; // confined to the thread, as is node
    private int node;

    /** Starts a writer with the given first sequence number and the index of the first node to try. */
    FailoverProbeWriter(BenchmarkedGrpcCluster contender, long firstNumber, int firstNode) {
        this.contender = contender;
        this.channels = contender.addresses().stream()
                .map(address -> GrpcChannels.builderFor(address).build())
                .toList();
        this.number = firstNumber;
        this.node = firstNode;
        this.driver = LoadDriver.startUntilClosed(
                List.of(call -> thread.execute(() -> call.onSuccess(attempt()))), LoadDriver.CLOSED_LOOP);
    }

    /** Returns the monotonic times at which writes were acknowledged, in ascending order. */
    List<Long> ackNanos() {
        synchronized (ackNanos) {
            return List.copyOf(ackNanos);
        }
    }

    /** Makes one attempt, and returns the number of acknowledged writes. The pause is part of the measured outage. */
    private int attempt() {
        ManagedChannel channel = channels.get(node % channels.size());
        try {
            if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
                channel.resetConnectBackoff();
            }
            contender.write(channel, number, ATTEMPT_TIMEOUT);
            synchronized (ackNanos) {
                ackNanos.add(System.nanoTime());
            }
            number++;
            return 1;
        } catch (StatusRuntimeException e) {
            node++;
            LockSupport.parkNanos(PAUSE_NANOS);
            return 0;
        }
    }

    /** Stops the writer after its current attempt, without retrying it. Idempotent. */
    @Override
    public void close() {
        driver.close();
        thread.shutdown();
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
