package io.serviceregistry.internal.expiry;

import io.serviceregistry.internal.expiry.SuspensionClaim.Kind;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long one majority of the members, including the leader, has been healthy without interruption and in one term. Thread-safe.
 *
 * <p>A member is healthy if it has no injected fault, keeps reporting that it is ready, and is not the cause of a suspension of expiry. The
 * cause that the leader reports counts only if the run's own {@link NodeObservations} confirm it, so a wrong suspension cannot excuse itself.
 */
public final class HealthyMajorityTimer {

    /** The interval at which the status of each member and replica should be requested. */
    public static final Duration STATUS_INTERVAL = Duration.ofMillis(250);

    /** Shorter than a suspension, so that none can start and end between two reports of a healthy leader. */
    private static final long MAX_SILENCE_NANOS = Duration.ofSeconds(2).toNanos();

    /** The fields of a node's status response that the timer needs. */
    public record MemberReport(
            String nodeId,
            boolean ready,
            boolean isLeader,
            long term,
            long logIndex,
            SuspensionClaim suspension,
            int minReadyReplicas,
            List<String> stalledMembers) {}

    private final LongSupplier nanoClock;
    private final Supplier<? extends Collection<String>> members;
    private final List<String> replicas;
    private final Set<String> faulty;
    private final NodeObservations observed;
    private final Map<String, Long> readyAtNanos = new HashMap<>();
    private final Map<String, Long> healthySinceNanos = new HashMap<>();
    private @Nullable MemberReport leader;

    /**
     * Creates a timer. The members and the faulty nodes may change, and are read by the threads that call it.
     *
     * @param members returns the ids of the current members
     * @param replicas the ids of the read replicas, whose status must be recorded too
     * @param faulty the ids of the nodes with an injected fault; may omit a fault that keeps its node from responding
     */
    public HealthyMajorityTimer(
            LongSupplier nanoClock,
            Supplier<? extends Collection<String>> members,
            Collection<String> replicas,
            Set<String> faulty) {
        this.nanoClock = nanoClock;
        this.members = members;
        this.replicas = List.copyOf(replicas);
        this.faulty = faulty;
        this.observed = new NodeObservations(nanoClock);
    }

    /** Records a status response that has just arrived. */
    public synchronized void onStatus(MemberReport report) {
        String node = report.nodeId();
        observed.onStatus(node, report.ready(), report.logIndex());
        faulty.forEach(observed::markImpaired);
        if (!report.ready() || !isResponding(node)) {
            healthySinceNanos.remove(node);
        }
        if (report.ready()) {
            readyAtNanos.put(node, nanoClock.getAsLong());
        } else {
            readyAtNanos.remove(node);
        }
        if (report.isLeader()) {
            onLeaderStatus(report);
        } else if (leader != null && leader.nodeId().equals(node)) {
            leader = null;
        }
    }

    /** Returns the id of the leader, or empty if none is ready and responding. */
    public synchronized Optional<String> findLeader() {
        return Optional.ofNullable(leader).map(MemberReport::nodeId).filter(this::isResponding);
    }

    /** Returns how much of an interval lies in the current healthy period, or empty if there is no such period. */
    synchronized Optional<Duration> healthyPartOf(long fromNanos, long toNanos) {
        if (leader == null || !isResponding(leader.nodeId())) {
            return Optional.empty();
        }
        Long leaderSince = healthySinceNanos.get(leader.nodeId());
        Long confirmed = readyAtNanos.get(leader.nodeId());
        int quorum = members.get().size() / 2 + 1;
        if (leaderSince == null || confirmed == null || healthySinceNanos.size() < quorum) {
            return Optional.empty();
        }
        // The differences are used for comparisons, because a monotonic clock may overflow.
        long endNanos = toNanos - confirmed < 0 ? toNanos : confirmed;
        List<Long> ascending = healthySinceNanos.values().stream()
                .map(since -> endNanos - since)
                .sorted()
                .toList();
        long majorityNanos = Math.min(ascending.get(ascending.size() - quorum), endNanos - leaderSince);
        return Optional.of(Duration.ofNanos(Math.max(0, Math.min(majorityNanos, endNanos - fromNanos))));
    }

    synchronized void onRead(String node, long durationNanos) {
        observed.onRead(node, durationNanos);
    }

    boolean hasFaultyMember() {
        return !faulty.isEmpty();
    }

    /** Describes the state of the cluster, for the message of a violation. */
    synchronized String describe() {
        if (leader == null) {
            return "no leader";
        }
        String reason = leader.suspension().reason();
        return "leader " + leader.nodeId() + ", healthy " + new TreeSet<>(healthySinceNanos.keySet())
                + (reason.isEmpty() ? "" : ", the leader reports that expiry is suspended because " + reason);
    }

    private void onLeaderStatus(MemberReport report) {
        if (leader == null || !leader.nodeId().equals(report.nodeId()) || leader.term() != report.term()) {
            healthySinceNanos.clear();
        }
        leader = report;
        List<String> healthy = members.get().stream()
                .filter(node -> isResponding(node) && !faulty.contains(node) && !isBlamed(node, report))
                .toList();
        healthySinceNanos.keySet().retainAll(healthy);
        healthy.forEach(node -> healthySinceNanos.putIfAbsent(node, nanoClock.getAsLong()));
    }

    private boolean isResponding(String node) {
        Long atNanos = readyAtNanos.get(node);
        return atNanos != null && nanoClock.getAsLong() - atNanos <= MAX_SILENCE_NANOS;
    }

    /** Returns true if the leader reports a problem that affects a member, and the run has observed that problem. */
    private boolean isBlamed(String node, MemberReport leaderReport) {
        SuspensionClaim claim = leaderReport.suspension();
        boolean isLeader = node.equals(leaderReport.nodeId());
        boolean stalled = isLeader
                ? claim.mayBe(Kind.LEADER_STALL)
                : leaderReport.stalledMembers().contains(node);
        boolean overloaded =
                claim.kind() == Kind.UNKNOWN || claim.overloadedNodes().contains(node);
        return (stalled && observed.mayHaveStalled(node))
                || (overloaded && observed.wasImpaired(node))
                || (isLeader && areReplicasBlamed(leaderReport));
    }

    /** Returns true if the replicas cannot serve their clients, which no majority of the voters makes up for. */
    private boolean areReplicasBlamed(MemberReport leaderReport) {
        SuspensionClaim claim = leaderReport.suspension();
        long impaired = replicas.stream().filter(observed::wasImpaired).count();
        // An impaired leader may miss the reports of working replicas.
        long working = observed.wasImpaired(leaderReport.nodeId()) ? 0 : replicas.size() - impaired;
        int needed = Math.max(leaderReport.minReadyReplicas(), replicas.isEmpty() ? 0 : 1);
        long reportedBehind = claim.kind() == Kind.UNKNOWN
                ? replicas.size()
                : claim.overloadedNodes().stream()
                        .filter(id -> !members.get().contains(id))
                        .count();
        long behind = Math.min(reportedBehind, impaired);
        // Overloaded replicas count like a minority if there is only one, or if as many others work.
        return (claim.mayBe(Kind.MISSING_REPLICAS) && working < needed)
                || (claim.kind() == Kind.LOST_REPLICA && working < replicas.size())
                || behind > Math.max(1, working);
    }
}
