package io.serviceregistry.bench.benchmark.compare;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * A client that writes sequentially and retries each failed write on the next node, so it observes an outage as an application would. Its
 * thread runs from construction until {@link #close}.
 */
final class FailoverWriter implements AutoCloseable {
    /** Deadline of one attempt. Above the write latency on a busy machine; limits how much a stalled node adds to the measured outage. */
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofMillis(300);

    private static final long PAUSE_NANOS = 10_000_000;

    private final GrpcCluster contender;
    private final List<ManagedChannel> channels;
    private final List<Long> ackNanos = new ArrayList<>(); // guarded by itself
    private final Thread thread;
    private volatile boolean closed;

    /** Starts a writer with the given first sequence number and the index of the first node to try. */
    FailoverWriter(GrpcCluster contender, long firstNumber, int firstNode) {
        this.contender = contender;
        this.channels =
                contender.addresses().stream().map(ClusterPoller::channel).toList();
        this.thread = new Thread(() -> write(firstNumber, firstNode), "outage-writer");
        thread.start();
    }

    /** Returns the monotonic times at which writes were acknowledged, in ascending order. */
    List<Long> ackNanos() {
        synchronized (ackNanos) {
            return List.copyOf(ackNanos);
        }
    }

    private void write(long firstNumber, int firstNode) {
        long number = firstNumber;
        int node = firstNode;
        while (!closed) {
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
            } catch (StatusRuntimeException e) {
                node++;
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    /** Stops the writer after its current attempt, without retrying it. Idempotent. */
    @Override
    public void close() {
        closed = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
