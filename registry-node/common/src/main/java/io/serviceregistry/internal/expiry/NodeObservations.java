package io.serviceregistry.internal.expiry;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * What a run has itself seen of each voter and replica: its injected faults, and the timing of its responses. Not thread-safe.
 *
 * <p>The thresholds are below those at which a leader suspends expiry. A busy test machine that causes a suspension is therefore observed
 * too, and makes the check more lenient instead of failing it.
 */
final class NodeObservations {

    /** Half of the delay at which a node is behind with its clients. */
    private static final long SLOW_NANOS = Duration.ofMillis(500).toNanos();

    private static final long MAX_GAP_NANOS = HealthyMajorityTimer.STATUS_INTERVAL.toNanos() + SLOW_NANOS;

    /** Just below a stall of one second. While a lease exists, a working leader commits at least every 500 ms. */
    private static final long STALL_NANOS = Duration.ofMillis(900).toNanos();

    /** How long an observation explains a suspension, which starts up to 2 s after its cause and outlasts it by up to 10 s. */
    private static final long RETENTION_NANOS = Duration.ofSeconds(12).toNanos();

    /** A node's last status. It reached {@code logIndex} no earlier than {@code indexSinceNanos}. */
    private record LastStatus(long atNanos, long logIndex, long indexSinceNanos) {}

    private final LongSupplier nanoClock;
    private final Map<String, LastStatus> statuses = new HashMap<>();
    private final Map<String, Long> impairedAtNanos = new HashMap<>();
    private final Map<String, Long> stalledAtNanos = new HashMap<>();

    NodeObservations(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    void onStatus(String node, boolean ready, long logIndex) {
        long nowNanos = nanoClock.getAsLong();
        LastStatus last = statuses.getOrDefault(node, new LastStatus(nowNanos, logIndex, nowNanos));
        if (!ready || nowNanos - last.atNanos() > MAX_GAP_NANOS) {
            markImpaired(node);
        }
        if (nowNanos - last.indexSinceNanos() >= STALL_NANOS) {
            stalledAtNanos.put(node, nowNanos);
        }
        long indexSinceNanos = logIndex == last.logIndex() ? last.indexSinceNanos() : last.atNanos();
        statuses.put(node, new LastStatus(nowNanos, logIndex, indexSinceNanos));
    }

    /** Records the duration of a linearizable read, which passes through thread pools that a status request does not. */
    void onRead(String node, long durationNanos) {
        if (durationNanos > SLOW_NANOS) {
            markImpaired(node);
        }
    }

    void markImpaired(String node) {
        impairedAtNanos.put(node, nanoClock.getAsLong());
    }

    /** Returns true if the node has recently had an injected fault, or was slow, unresponsive or not ready. */
    boolean wasImpaired(String node) {
        LastStatus last = statuses.get(node);
        return last == null
                || nanoClock.getAsLong() - last.atNanos() > MAX_GAP_NANOS
                || isRecent(impairedAtNanos, node);
    }

    /** Returns true if the node was impaired, or its log index has recently stood still. */
    boolean mayHaveStalled(String node) {
        return wasImpaired(node) || isRecent(stalledAtNanos, node);
    }

    private boolean isRecent(Map<String, Long> observedAtNanos, String node) {
        Long atNanos = observedAtNanos.get(node);
        return atNanos != null && nanoClock.getAsLong() - atNanos <= RETENTION_NANOS;
    }
}
