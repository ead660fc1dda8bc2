package io.serviceregistry.bench.benchmark.fleet;

import java.util.HashSet;
import java.util.Set;

/** Collects the evidence of expired leases. No client stops during a run, so each expiry and each LEFT event is false. Thread-safe. */
final class FleetLosses {
    record Counts(long expired, long leftEvents) {}

    private final Set<String> expiredInstances = new HashSet<>();
    private long leftEvents;
    private long serverCount;
    private long drainedServerCount;

    synchronized void recordExpiry(String instanceId) {
        expiredInstances.add(instanceId);
    }

    synchronized void recordLeft(String instanceId) {
        leftEvents++;
        recordExpiry(instanceId);
    }

    /** Records a node's total of expiries. Only the highest counts, because a node may be behind or may have restarted. */
    synchronized void recordServerCount(long total) {
        serverCount = Math.max(serverCount, total);
    }

    /** Returns the counts since the last {@link #drain}. Clients and servers may each miss expiries, so the higher number applies. */
    synchronized Counts peek() {
        return new Counts(Math.max(expiredInstances.size(), serverCount - drainedServerCount), leftEvents);
    }

    synchronized Counts drain() {
        Counts counts = peek();
        expiredInstances.clear();
        leftEvents = 0;
        drainedServerCount = serverCount;
        return counts;
    }
}
