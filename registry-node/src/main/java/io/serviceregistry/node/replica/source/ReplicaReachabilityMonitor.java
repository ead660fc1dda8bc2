package io.serviceregistry.node.replica.source;

import io.serviceregistry.node.api.cluster.PeerStatusSource;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.proto.v1.ReplicaStatus;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership if too few replicas are ready, and more of them reach a follower than this leader. Raft does not notice such a
 * partition. Thread-safe and non-blocking.
 */
public final class ReplicaReachabilityMonitor {
    /** Short, because the clients of the replicas cannot renew their sessions until the transfer, and give up their locks. */
    public static final Duration TICK = Duration.ofMillis(500);

    /** Each attempt interrupts the writes, so one that has failed is not repeated at every tick. */
    static final Duration MIN_TRANSFER_INTERVAL = Duration.ofSeconds(10);

    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaReachabilityMonitor.class);

    private final ConsensusView consensus;
    private final ReplicaDirectory directory;
    private final PeerStatusSource peers;
    private final Consumer<String> transfer;
    private final Clock clock;
    private long nextTransferNanos; // guarded by this

    /** @param transfer transfers leadership to a voter */
    public ReplicaReachabilityMonitor(
            ConsensusView consensus,
            ReplicaDirectory directory,
            PeerStatusSource peers,
            Consumer<String> transfer,
            Clock clock) {
        this.consensus = consensus;
        this.directory = directory;
        this.peers = peers;
        this.transfer = transfer;
        this.clock = clock;
        this.nextTransferNanos = clock.monotonicNanos();
    }

    public void tick() {
        if (!consensus.isLeaderReady() || !directory.hasLastingShortage()) {
            return;
        }
        for (String voter : consensus.committedVoters().orElse(Collections.emptySortedSet())) {
            if (!voter.equals(consensus.nodeId())) {
                var unused = peers.statusOf(voter, TIMEOUT).thenAccept(status -> {
                    if (status.getReady()
                            && reporting(status.getReplicasList())
                                    > reporting(directory.status().reports())
                            && tryStartTransfer()) {
                        LOG.warn("The replicas cannot reach this leader: transferring leadership to {}", voter);
                        transfer.accept(voter);
                    }
                });
            }
        }
    }

    private synchronized boolean tryStartTransfer() {
        long nowNanos = clock.monotonicNanos();
        if (nowNanos - nextTransferNanos < 0) {
            return false;
        }
        nextTransferNanos = nowNanos + MIN_TRANSFER_INTERVAL.toNanos();
        return true;
    }

    /** A replica has no age if it is silent, or has never caught up. */
    private static long reporting(List<ReplicaStatus> replicas) {
        return replicas.stream().filter(ReplicaStatus::hasAgeMillis).count();
    }
}
