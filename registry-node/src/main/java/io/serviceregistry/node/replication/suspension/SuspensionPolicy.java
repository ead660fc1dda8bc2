package io.serviceregistry.node.replication.suspension;

import io.serviceregistry.node.replication.suspension.SuspensionEvidence.Overload;
import io.serviceregistry.node.replication.suspension.SuspensionEvidence.ReplicaCount;
import io.serviceregistry.node.replication.suspension.SuspensionEvidence.ReplicaLoss;
import java.util.List;

/**
 * Decides whether an observation suspends lease expiry, and for which cause. This is a pure function: other classes collect the evidence,
 * and {@code ExpirySuspension} keeps the time.
 *
 * <p>Expiry pauses while renewals cannot get through: briefly if the clients have another node to go to, and otherwise for minutes. The
 * price is that dead instances and lock holders stay for that long too.
 */
public final class SuspensionPolicy {

    private SuspensionPolicy() {}

    /** Returns the suspension that the evidence justifies, or {@link Suspension#NONE}. */
    public static Suspension decide(SuspensionEvidence evidence) {
        if (evidence instanceof Overload overload) {
            return forOverload(overload);
        }
        if (evidence instanceof ReplicaCount replicas) {
            return forReplicas(replicas);
        }
        if (evidence instanceof ReplicaLoss loss) {
            return new Suspension(
                    SuspensionCause.REPLICA_LOSS,
                    List.of(),
                    "the clients of " + String.join(", ", loss.replicas()) + " are moving to other replicas");
        }
        return new Suspension(SuspensionCause.LEADER_STALL, List.of(), "the leader has stalled");
    }

    private static Suspension forOverload(Overload overload) {
        List<String> behind = overload.behind();
        // One slow replica must not delay the whole cluster for minutes, even if it is the only one.
        boolean minority = !behind.contains(overload.leader())
                && overload.majorityKeepsUp()
                && (overload.replicasKeepUp() || overload.replicasBehind() == 1);
        return new Suspension(
                minority ? SuspensionCause.MINORITY_OVERLOAD : SuspensionCause.CLUSTER_OVERLOAD,
                behind,
                behind.size() == 1
                        ? "node " + behind.get(0) + " is behind with its client connections"
                        : "nodes " + String.join(", ", behind) + " are behind with their client connections");
    }

    private static Suspension forReplicas(ReplicaCount replicas) {
        if (replicas.ready() >= replicas.needed()) {
            return Suspension.NONE;
        }
        // An outage has no limit, so a replica that only pauses again and again must not count as one.
        boolean outage = replicas.ready() == 0 && replicas.minReady() > 0 && replicas.isLastingShortage();
        return new Suspension(
                outage ? SuspensionCause.REPLICA_OUTAGE : SuspensionCause.REPLICA_SHORTAGE,
                List.of(),
                replicas.ready() == 0
                        ? "no replica is ready"
                        : "only " + replicas.ready() + " of the " + replicas.needed() + " required replicas are ready");
    }
}
