package io.serviceregistry.node.sim;

import io.serviceregistry.node.replica.ReplicaReporter;
import io.serviceregistry.proto.v1.ReplicaStatus;
import java.time.Duration;
import java.util.List;

/**
 * The connections of a simulated read replica to the voters, for one run of its process. It fetches committed entries from any voter, and
 * reports to all of them. It stands in for the gRPC feed; the replica's engine and the voters' rules are the production code.
 */
final class SimReplicaLink {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(1);

    /** A replica is ready while it has confirmed its state with a leader within this time. */
    private static final long MAX_AGE_MILLIS = 3_000;

    private final SimCluster cluster;
    private final SimWorld world;
    private final SimNode replica;

    SimReplicaLink(SimCluster cluster, SimNode replica) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.replica = replica;
    }

    void start() {
        fetch();
        report();
    }

    private void fetch() {
        world.after(world.between(10, 40), replica, this::fetch);
        SimNode source = cluster.anyNode();
        long afterIndex = replica.raft().commitIndex();
        cluster.network().send(replica, source, () -> source.raft().feed(replica, afterIndex));
    }

    private void report() {
        world.after(ReplicaReporter.INTERVAL.toNanos(), replica, this::report);
        var unused = replica.read(READ_TIMEOUT);
        ReplicaStatus.Builder status = ReplicaStatus.newBuilder().setNodeId(replica.id());
        replica.ageMillis().ifPresent(status::setAgeMillis);
        if (!status.hasAgeMillis() || status.getAgeMillis() > MAX_AGE_MILLIS) {
            status.setNotReadyReason("no leader");
        }
        for (SimNode voter : cluster.nodes()) {
            cluster.network().send(replica, voter, () -> voter.replicas().onReport(status.build(), List.of()));
        }
    }
}
