package io.serviceregistry.testkit;

import java.time.Duration;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** The latency and the bandwidth that a {@link TcpProxy} simulates. All connections of a link share its bandwidth. Thread-safe. */
public final class LinkConditions {
    /** A link that forwards everything at once. */
    public static final LinkConditions UNLIMITED = throttled(Long.MAX_VALUE, Long.MAX_VALUE);

    private static final int PACKET_BYTES = 1_460;
    private static final int BUFFER_BYTES = 16 << 10;

    /** The idle time whose bandwidth may be used later, so that a thread that wakes up late does not slow the link down. */
    private static final long MAX_BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Duration delay;
    private final Duration maxJitter;
    private final Random random;
    private final long bytesPerSecond;
    private final long bytesPerConnection;
    private long busyUntilNanos = System.nanoTime(); // guarded by this

    private LinkConditions(
            Duration delay, Duration maxJitter, long seed, long bytesPerSecond, long bytesPerConnection) {
        this.delay = delay;
        this.maxJitter = maxJitter;
        this.random = new Random(seed);
        this.bytesPerSecond = bytesPerSecond;
        this.bytesPerConnection = bytesPerConnection;
    }

    /** Returns a link that delays data in each direction by a constant time. It does not delay the setup of a connection. */
    public static LinkConditions delayed(Duration delay) {
        return delayed(delay, Duration.ZERO, 0);
    }

    /** Returns a link that delays each chunk of data by between 1 and 1.5 times {@code delay}, and keeps their order. */
    public static LinkConditions delayedWithJitter(Duration delay, long seed) {
        return delayed(delay, delay.dividedBy(2), seed);
    }

    /** Returns a link that limits the bandwidth towards the server, and closes a connection that has carried too much to it. */
    public static LinkConditions throttled(long bytesPerSecond, long bytesPerConnection) {
        return new LinkConditions(Duration.ZERO, Duration.ZERO, 0, bytesPerSecond, bytesPerConnection);
    }

    boolean hasDelay() {
        return !delay.isZero();
    }

    long nextDelayNanos() {
        return delay.toNanos() + random.nextLong(1 + maxJitter.toNanos());
    }

    int chunkBytes() {
        return bytesPerSecond == Long.MAX_VALUE ? BUFFER_BYTES : PACKET_BYTES;
    }

    long bytesPerConnection() {
        return bytesPerConnection;
    }

    /** Takes bandwidth for a chunk, and returns the monotonic time at which the link has carried it. */
    synchronized long reserve(int bytes) {
        busyUntilNanos += Math.max(0, System.nanoTime() - MAX_BURST_NANOS - busyUntilNanos);
        busyUntilNanos += TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond;
        return busyUntilNanos;
    }

    private static LinkConditions delayed(Duration delay, Duration maxJitter, long seed) {
        if (delay.toMillis() < 1) {
            throw new IllegalArgumentException("delay: " + delay + " (expected: >= 1 ms)");
        }
        return new LinkConditions(delay, maxJitter, seed, Long.MAX_VALUE, Long.MAX_VALUE);
    }
}
