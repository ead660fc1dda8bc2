package io.serviceregistry.node.api.cluster;

import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.write.MemberOverload;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Collects the {@link OverloadReporter reports} of all members on the leader, and decides whether a majority keeps up. Thread-safe. */
public final class OverloadTracker {
    /** How long a report counts. An overloaded node is also late with its reports. */
    private static final long REPORT_NANOS = Duration.ofSeconds(5).toNanos();

    private final ConsensusView consensus;
    private final Predicate<String> isReady;
    private final Consumer<MemberOverload> suspendExpiry;
    private final Clock clock;
    private final SortedMap<String, Long> reportedAtNanos = new TreeMap<>();

    /** @param isReady returns true if a follower runs and serves clients */
    public OverloadTracker(
            ConsensusView consensus, Predicate<String> isReady, Consumer<MemberOverload> suspendExpiry, Clock clock) {
        this.consensus = consensus;
        this.isReady = isReady;
        this.suspendExpiry = suspendExpiry;
        this.clock = clock;
    }

    /** Suspends lease expiry because a member is behind with its clients. Returns true if this node leads a majority that keeps up. */
    public synchronized boolean onReport(String nodeId) {
        if (!consensus.isLeaderReady()) {
            return false;
        }
        long nowNanos = clock.monotonicNanos();
        reportedAtNanos.values().removeIf(nanos -> nowNanos - nanos > REPORT_NANOS);
        reportedAtNanos.put(nodeId, nowNanos);
        boolean minority = !reportedAtNanos.containsKey(consensus.nodeId()) && majorityKeepsUp();
        suspendExpiry.accept(new MemberOverload(List.copyOf(reportedAtNanos.keySet()), minority));
        return minority;
    }

    /** During a membership change, only the reports are known, and one follower is a minority. */
    private boolean majorityKeepsUp() {
        return consensus
                .committedVoters()
                .map(voters -> voters.stream().filter(this::keepsUp).count() > voters.size() / 2)
                .orElse(reportedAtNanos.size() == 1);
    }

    private boolean keepsUp(String voter) {
        return voter.equals(consensus.nodeId()) || (!reportedAtNanos.containsKey(voter) && isReady.test(voter));
    }
}
