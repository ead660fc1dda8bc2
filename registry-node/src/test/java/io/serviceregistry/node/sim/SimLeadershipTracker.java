package io.serviceregistry.node.sim;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tracks the leaders of a simulated cluster, and the total time during which a running leader could accept renewals. Registry time must not
 * advance faster than that total.
 */
final class SimLeadershipTracker {
    /** Time credited for a pause of the leader, because registry time may advance by two ticks during a pause. */
    private static final long PAUSE_CREDIT_NANOS = 100 * SimWorld.MILLI;

    private final SimWorld world;
    private final Map<Long, String> leaders = new HashMap<>();
    private final Map<Long, Long> readySince = new HashMap<>();
    private final Set<String> leading = new TreeSet<>();
    private final Set<String> paused = new TreeSet<>();
    private long ledNanos;
    private long countedNanos;

    SimLeadershipTracker(SimWorld world) {
        this.world = world;
    }

    void elected(SimNode node, long term) {
        String other = leaders.putIfAbsent(term, node.id());
        if (other != null) {
            throw new AssertionError("SingleLeaderPerTerm: " + other + " and " + node.id() + " lead in term " + term);
        }
    }

    /** Records that a leader is ready, and so accepts renewals from now on. */
    void ready(SimNode node, long term) {
        count();
        leading.add(node.id());
        readySince.put(term, ledNanos);
    }

    void ended(SimNode node) {
        count();
        leading.remove(node.id());
    }

    void paused(SimNode node) {
        count();
        if (paused.add(node.id()) && leading.contains(node.id())) {
            ledNanos += PAUSE_CREDIT_NANOS;
        }
    }

    void resumed(SimNode node) {
        count();
        paused.remove(node.id());
    }

    /** Returns the total time for which the cluster has had a running leader. */
    long ledNanos() {
        count();
        return ledNanos;
    }

    /** Returns the total time for which the cluster had had a running leader when the leader of {@code term} became ready. */
    long ledNanosBefore(long term) {
        return readySince.getOrDefault(term, Long.MAX_VALUE);
    }

    int terms() {
        return leaders.size();
    }

    private void count() {
        if (!paused.containsAll(leading)) {
            ledNanos += world.nowNanos() - countedNanos;
        }
        countedNanos = world.nowNanos();
    }
}
