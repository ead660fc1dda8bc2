package io.serviceregistry.node.replica.source;

import io.serviceregistry.node.api.cluster.PeerStatusSource;
import io.serviceregistry.node.api.cluster.ReplicaSetStatus;
import io.serviceregistry.node.replication.ConsensusView;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership if too few replicas are ready, and more of them reach a follower than this leader. Raft does not notice such a
 * partition. Never blocks.
 *
 * @param transfer transfers leadership to a voter
 */
public record ReplicaReachabilityMonitor(
        ConsensusView consensus, ReplicaDirectory directory, PeerStatusSource peers, Consumer<String> transfer) {
    /** Also the least time between two transfers. Expiry is suspended meanwhile. */
    public static final Duration TICK = Duration.ofSeconds(10);

    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaReachabilityMonitor.class);

    public void tick() {
        if (!consensus.isLeaderReady() || !directory.hasLastingShortage()) {
            return;
        }
        AtomicBoolean decided = new AtomicBoolean();
        for (String voter : consensus.committedVoters().orElse(Collections.emptySortedSet())) {
            if (!voter.equals(consensus.nodeId())) {
                var unused = peers.statusOf(voter, TIMEOUT).thenAccept(status -> {
                    if (status.ready()
                            && reporting(status.replicas()) > reporting(directory.status())
                            && !decided.getAndSet(true)) {
                        LOG.warn("The replicas cannot reach this leader: transferring leadership to {}", voter);
                        transfer.accept(voter);
                    }
                });
            }
        }
    }

    /** A replica has no age if it is silent, or has never caught up. */
    private static long reporting(ReplicaSetStatus replicas) {
        return replicas.reports().stream()
                .filter(replica -> replica.ageMillis().isPresent())
                .count();
    }
}
