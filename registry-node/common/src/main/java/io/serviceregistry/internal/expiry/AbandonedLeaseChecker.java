package io.serviceregistry.internal.expiry;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Abandons one lease after another at random moments, and checks that each ends within {@link #BOUND} of monotonic time while a majority is
 * healthy. One thread calls {@link #step}; the other methods are thread-safe.
 *
 * <p>A lifetime counts from the response that granted the lease to the sending of the last read that still found it. Slow calls can
 * therefore only shorten it.
 */
public final class AbandonedLeaseChecker {

    /** Short, so that the end of a run hardly waits for the last lease. */
    public static final Duration TTL = Duration.ofSeconds(2);

    /** The longest accepted lifetime of an abandoned lease. The guaranteed one is slightly shorter. */
    public static final Duration BOUND = TTL.plusSeconds(20);

    /**
     * The number of instances without a TTL that must share the service of the abandoned one. The service then never loses more than half
     * of its instances, so self-preservation must not retain it, whatever else expires.
     */
    public static final int PERMANENT_INSTANCES = 2;

    private static final Duration READ_INTERVAL = Duration.ofMillis(250);
    private static final int MAX_PAUSE_MILLIS = 1_000;
    private static final int MAX_VIOLATIONS = 10;

    /** The result of a read. */
    public enum LeaseState {
        ALIVE,
        ENDED,
        /** The read failed. */
        UNKNOWN
    }

    /** The calls for one kind of lease. They block, are sent to the given node, and do not throw if the cluster is unavailable. */
    public interface LeaseCalls {

        /** Creates a lease of {@link AbandonedLeaseChecker#TTL} that is no longer renewed. Returns its id, or empty if that failed. */
        OptionalLong abandon(String nodeId);

        /** Reads linearizably whether a client still gets the lease's instance as healthy, or its lock as held. */
        LeaseState read(String nodeId, long leaseId);
    }

    /**
     * The statistics of a run.
     *
     * @param judged the leases that ended, or exceeded the bound, while a majority was healthy
     * @param judgedDuringFaults those of them for which another member had an injected fault
     * @param longest the longest time for which a lease stayed while a majority was healthy
     */
    public record Statistics(int abandoned, int judged, int judgedDuringFaults, Duration longest) {}

    private final String kind;
    private final LeaseCalls calls;
    private final HealthyMajorityTimer majority;
    private final LongSupplier nanoClock;
    private final RandomGenerator random;

    // Confined to the thread that calls step.
    private long grantedNanos;
    private boolean overdue;

    private volatile OptionalLong current = OptionalLong.empty();
    private volatile boolean stopping;
    private volatile boolean finished;

    // Guarded by this.
    private final List<String> violations = new ArrayList<>();
    private int abandoned;
    private int judged;
    private int judgedDuringFaults;
    private Duration longest = Duration.ZERO;

    /** Creates a checker. The {@code kind}, such as "lock", names the leases in messages. */
    public AbandonedLeaseChecker(
            String kind,
            LeaseCalls calls,
            HealthyMajorityTimer majority,
            LongSupplier nanoClock,
            RandomGenerator random) {
        this.kind = kind;
        this.calls = calls;
        this.majority = majority;
        this.nanoClock = nanoClock;
        this.random = random;
    }

    public String kind() {
        return kind;
    }

    /** Reads the current lease, or abandons a new one. Returns the time to wait before the next step. */
    public Duration step() {
        Optional<String> leader = majority.findLeader();
        if (current.isPresent()) {
            leader.ifPresent(this::read);
        } else if (!isLastLeaseJudged()) {
            leader.ifPresent(this::abandon);
        }
        finished = current.isEmpty() && isLastLeaseJudged();
        return current.isPresent() ? READ_INTERVAL : Duration.ofMillis(1 + random.nextInt(MAX_PAUSE_MILLIS));
    }

    /** Abandons no further lease, as soon as one has been judged. */
    public void stop() {
        stopping = true;
    }

    /** Returns true if the checker was stopped and its last lease has ended, or if it has found a violation. */
    public synchronized boolean isFinished() {
        return finished || !violations.isEmpty();
    }

    /**
     * Records a violation unless the checker has finished. Call it after a long wait without faults, so that a cluster cannot pass by
     * reporting an overload forever.
     */
    public synchronized void requireFinished() {
        if (!isFinished()) {
            String problem = current.isPresent()
                    ? "the abandoned " + kind + " with lease " + current.getAsLong() + " has not ended"
                    : "no abandoned " + kind + " could be judged";
            violations.add(problem + " long after the last fault (" + majority.describe() + ')');
        }
    }

    /** Returns a description of each violation, up to a limit. */
    public synchronized List<String> violations() {
        return List.copyOf(violations);
    }

    public synchronized Statistics statistics() {
        return new Statistics(abandoned, judged, judgedDuringFaults, longest);
    }

    private synchronized boolean isLastLeaseJudged() {
        return stopping && judged > 0;
    }

    private void abandon(String leader) {
        current = calls.abandon(leader);
        grantedNanos = nanoClock.getAsLong();
        overdue = false;
        if (current.isPresent()) {
            synchronized (this) {
                abandoned++;
            }
        }
    }

    private void read(String leader) {
        long sentNanos = nanoClock.getAsLong();
        LeaseState state = calls.read(leader, current.getAsLong());
        majority.onRead(leader, nanoClock.getAsLong() - sentNanos);
        majority.healthyPartOf(grantedNanos, sentNanos).ifPresent(lifetime -> judge(state, lifetime));
        if (state == LeaseState.ENDED) {
            current = OptionalLong.empty();
        }
    }

    private synchronized void judge(LeaseState state, Duration lifetime) {
        if (state == LeaseState.ALIVE && lifetime.compareTo(longest) > 0) {
            longest = lifetime;
        }
        boolean exceeds = state == LeaseState.ALIVE && lifetime.compareTo(BOUND) > 0;
        if (overdue || !(exceeds || state == LeaseState.ENDED)) {
            return;
        }
        overdue = exceeds;
        judged++;
        judgedDuringFaults += majority.hasFaultyMember() ? 1 : 0;
        if (exceeds && violations.size() < MAX_VIOLATIONS) {
            violations.add(String.format(
                    Locale.ROOT,
                    "the abandoned %s with lease %d and a TTL of %d s remains after %.1f s with a healthy majority"
                            + " (expected: at most %d s; %s)",
                    kind,
                    current.getAsLong(),
                    TTL.toSeconds(),
                    lifetime.toMillis() / 1e3,
                    BOUND.toSeconds(),
                    majority.describe()));
        }
    }
}
