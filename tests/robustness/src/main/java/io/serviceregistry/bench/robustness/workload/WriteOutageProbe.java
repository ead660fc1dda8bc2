package io.serviceregistry.bench.robustness.workload;

import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * A client with default settings and the addresses of all nodes that writes continuously, one request at a time. Measures the longest gap
 * between two acknowledgements.
 */
public final class WriteOutageProbe implements AutoCloseable {
    private static final int KEYS = 20;

    private final RegistryClient client;
    private final String service;
    private final Duration pause;
    private final Thread thread = new Thread(this::write, "steady-writer");
    private volatile boolean stopping;
    private long acknowledged;
    private long failed;
    private long lastAckNanos;
    private long lastAckedCallNanos;
    private long longestGapNanos;

    /** Starts writing on a background thread, with a pause after each write. */
    public WriteOutageProbe(String service, List<String> addresses, Duration pause) {
        this.pause = pause;
        this.service = service;
        this.client =
                RegistryClient.builder().addresses(addresses).name(service).build();
        thread.setDaemon(true);
        thread.start();
    }

    private void write() {
        for (long i = 0; !stopping; i++) {
            long callNanos = System.nanoTime();
            try {
                client.register(
                        InstanceSpec.of(InstanceKey.of(service, "w" + i % KEYS)).withLease(LeasePolicy.withoutTtl()));
                acknowledged(callNanos, System.nanoTime());
            } catch (RegistryException e) {
                failed();
            }
            LockSupport.parkNanos(pause.toNanos());
        }
    }

    private synchronized void acknowledged(long callNanos, long ackNanos) {
        if (acknowledged > 0) {
            longestGapNanos = Math.max(longestGapNanos, ackNanos - lastAckNanos);
        }
        acknowledged++;
        lastAckNanos = ackNanos;
        lastAckedCallNanos = callNanos;
    }

    private synchronized void failed() {
        failed++;
    }

    /** Resets the longest gap. The gap that is currently open will count in full. */
    public synchronized void resetLongestGap() {
        longestGapNanos = 0;
    }

    /** Returns the longest time between two consecutive acknowledgements since the last reset, in nanoseconds. */
    public synchronized long longestGapNanos() {
        return longestGapNanos;
    }

    /** Like {@link #longestGapNanos}, but includes the time since the last acknowledgement. */
    public synchronized Duration longestOutage() {
        return Duration.ofNanos(Math.max(longestGapNanos, System.nanoTime() - lastAckNanos));
    }

    public synchronized long lastAckedCallNanos() {
        return lastAckedCallNanos;
    }

    public synchronized long acknowledged() {
        return acknowledged;
    }

    /** Returns the number of writes that failed despite the client library's retries. */
    public synchronized long failures() {
        return failed;
    }

    @Override
    public void close() {
        stopping = true;
        client.close();
    }
}
