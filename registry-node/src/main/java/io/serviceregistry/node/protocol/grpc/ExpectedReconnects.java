package io.serviceregistry.node.protocol.grpc;

import io.serviceregistry.node.time.Clock;
import java.net.InetAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Counts, by IP address, the connection attempts that {@link XdsClientRedirector} has yet to fail. A client may not return, and other
 * programs may share its address, so the count soon falls to one. Thread-safe.
 */
final class ExpectedReconnects {
    /** The time in which the clients of closed streams make their first attempt. */
    static final Duration FIRST_ATTEMPT = Duration.ofSeconds(3);

    /** Longer than gRPC's maximum backoff, which is two minutes plus a fifth. */
    static final Duration LAST_ATTEMPT = Duration.ofMinutes(3);

    /** Bounds the heap at a few megabytes. A client whose entry is dropped is redirected at its next attempt. */
    static final int MAX_ADDRESSES = 20_000;

    private record Attempts(int count, long sinceNanos) {}

    private final Clock clock;
    private final Map<InetAddress, Attempts> byAddress = new LinkedHashMap<>();

    ExpectedReconnects(Clock clock) {
        this.clock = clock;
    }

    synchronized void add(InetAddress address) {
        Attempts earlier = byAddress.remove(address);
        byAddress.put(address, new Attempts(earlier == null ? 1 : remaining(earlier) + 1, clock.monotonicNanos()));
        if (byAddress.size() > MAX_ADDRESSES) {
            byAddress.remove(byAddress.keySet().iterator().next());
        }
    }

    /** Counts an attempt, and returns true if it was expected. */
    synchronized boolean remove(InetAddress address) {
        Attempts attempts = byAddress.remove(address);
        if (attempts == null) {
            return false;
        }
        int count = remaining(attempts);
        if (count > 1) {
            byAddress.put(address, new Attempts(count - 1, attempts.sinceNanos()));
        }
        return count > 0;
    }

    synchronized void clear() {
        byAddress.clear();
    }

    private int remaining(Attempts attempts) {
        long ageNanos = clock.monotonicNanos() - attempts.sinceNanos();
        if (ageNanos < FIRST_ATTEMPT.toNanos()) {
            return attempts.count();
        }
        return ageNanos < LAST_ATTEMPT.toNanos() ? 1 : 0;
    }
}
