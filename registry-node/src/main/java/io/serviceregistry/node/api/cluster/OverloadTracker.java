package io.serviceregistry.node.api.cluster;

import io.serviceregistry.node.config.cluster.ReplicaId;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.write.MemberOverload;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Collects the {@link OverloadReporter reports} of all nodes on the leader, and decides whether a majority keeps up. Thread-safe. */
public final class OverloadTracker {
    /** How long a report counts. An overloaded node is also late with its reports. */
    private static final long REPORT_NANOS = Duration.ofSeconds(5).toNanos();

    private final ConsensusView consensus;
    private final Predicate<String> isReady;
    private final Supplier<List<String>> readyReplicas;
    private final Consumer<MemberOverload> suspendExpiry;
    private final Clock clock;
    private final SortedMap<String, Long> reportedAtNanos = new TreeMap<>();

    /** @param isReady returns true if a follower runs and serves clients */
    public OverloadTracker(
            ConsensusView consensus,
            Predicate<String> isReady,
            Supplier<List<String>> readyReplicas,
            Consumer<MemberOverload> suspendExpiry,
            Clock clock) {
        this.consensus = consensus;
        this.isReady = isReady;
        this.readyReplicas = readyReplicas;
        this.suspendExpiry = suspendExpiry;
        this.clock = clock;
    }

    /** Suspends lease expiry because a node is behind with its clients. Returns true if enough other nodes keep up to take them. */
    public synchronized boolean onReport(String nodeId) {
        if (!consensus.isLeaderReady()) {
            return false;
        }
        long nowNanos = clock.monotonicNanos();
        reportedAtNanos.values().removeIf(nanos -> nowNanos - nanos > REPORT_NANOS);
        reportedAtNanos.put(nodeId, nowNanos);
        long replicasBehind =
                reportedAtNanos.keySet().stream().filter(ReplicaId::matches).count();
        boolean replicasKeepUp = readyReplicas.get().stream()
                        .filter(id -> !reportedAtNanos.containsKey(id))
                        .count()
                >= replicasBehind;
        boolean minority = !reportedAtNanos.containsKey(consensus.nodeId())
                && majorityKeepsUp()
                && (replicasKeepUp || replicasBehind == 1);
        suspendExpiry.accept(new MemberOverload(List.copyOf(reportedAtNanos.keySet()), minority));
        return minority && (replicasKeepUp || !ReplicaId.matches(nodeId));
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
