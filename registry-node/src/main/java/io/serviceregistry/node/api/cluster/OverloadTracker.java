package io.serviceregistry.node.api.cluster;

import io.serviceregistry.node.config.cluster.ReplicaId;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.suspension.Suspension;
import io.serviceregistry.node.replication.suspension.SuspensionCause;
import io.serviceregistry.node.replication.suspension.SuspensionEvidence;
import io.serviceregistry.node.replication.suspension.SuspensionPolicy;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Collects the {@link OverloadReporter reports} of all nodes on the leader, as evidence for {@link SuspensionPolicy}. Thread-safe. */
public final class OverloadTracker {
    /** How long a report counts. An overloaded node is also late with its reports. */
    private static final long REPORT_NANOS = Duration.ofSeconds(5).toNanos();

    private final ConsensusView consensus;
    private final Predicate<String> isReady;
    private final Supplier<List<String>> readyReplicas;
    private final Consumer<Suspension> suspendExpiry;
    private final Clock clock;
    private final SortedMap<String, Long> reportedAtNanos = new TreeMap<>();

    /** @param isReady returns true if a follower runs and serves clients */
    public OverloadTracker(
            ConsensusView consensus,
            Predicate<String> isReady,
            Supplier<List<String>> readyReplicas,
            Consumer<Suspension> suspendExpiry,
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
        SuspensionEvidence.Overload evidence = collectEvidence();
        Suspension suspension = SuspensionPolicy.decide(evidence);
        suspendExpiry.accept(suspension);
        return suspension.cause() == SuspensionCause.MINORITY_OVERLOAD
                && (evidence.replicasKeepUp() || !ReplicaId.matches(nodeId));
    }

    private SuspensionEvidence.Overload collectEvidence() {
        String leader = consensus.nodeId();
        Set<String> voters = consensus.committedVoters().orElse(Collections.emptySortedSet());
        return new SuspensionEvidence.Overload(
                leader,
                List.copyOf(reportedAtNanos.keySet()),
                voters.size(),
                voters.stream()
                        .filter(id -> id.equals(leader) || isReady.test(id))
                        .toList(),
                readyReplicas.get());
    }
}
