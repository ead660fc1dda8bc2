package io.serviceregistry.node.replication.suspension;

import io.serviceregistry.node.config.cluster.ReplicaId;
import java.time.Duration;
import java.util.List;

/** An observation of the leader that may mean that renewals cannot reach the log. It is the input of {@link SuspensionPolicy}. */
public sealed interface SuspensionEvidence {

    /** The leader commits again after a second or more without a commit. */
    record Stall() implements SuspensionEvidence {}

    /**
     * A node has reported that it is behind with its clients.
     *
     * @param behind the voters and replicas that have reported so recently; sorted, and not empty
     * @param voters the number of voters, or 0 during a membership change
     * @param readyVoters the voters that run and serve clients, including the leader
     */
    record Overload(
            String leader, List<String> behind, int voters, List<String> readyVoters, List<String> readyReplicas)
            implements SuspensionEvidence {

        /** Returns true if each replica that is behind has another one that can take its clients. */
        public boolean replicasKeepUp() {
            return countKeepingUp(readyReplicas) >= replicasBehind();
        }

        long replicasBehind() {
            return behind.stream().filter(ReplicaId::matches).count();
        }

        /** Returns true if most voters keep up. During a membership change, only the reports are known, and one node is a minority. */
        boolean majorityKeepsUp() {
            return voters == 0 ? behind.size() == 1 : countKeepingUp(readyVoters) > voters / 2;
        }

        private long countKeepingUp(List<String> ready) {
            return ready.stream().filter(id -> !behind.contains(id)).count();
        }
    }

    /**
     * Replicas have just gone silent, while enough others are ready. A replica that is cut off still passes its readiness check for
     * seconds, which would use up most of the time that its clients have for a renewal.
     *
     * @param replicas sorted, and not empty
     */
    record ReplicaLoss(List<String> replicas) implements SuspensionEvidence {}

    /**
     * The periodic count of the ready replicas.
     *
     * @param minReady the setting {@code replicas.min-ready}
     * @param inUse true if clients are assumed to depend on replicas, because one has served recently
     * @param sinceSufficient the time since the last count that found enough replicas
     */
    record ReplicaCount(int ready, int minReady, boolean inUse, Duration sinceSufficient)
            implements SuspensionEvidence {

        /** The time after which a shortage is more than the pause of a process. */
        public static final Duration LASTING = Duration.ofSeconds(5);

        public boolean isLastingShortage() {
            return ready < needed() && sinceSufficient.compareTo(LASTING) >= 0;
        }

        int needed() {
            return Math.max(minReady, inUse ? 1 : 0);
        }
    }
}
