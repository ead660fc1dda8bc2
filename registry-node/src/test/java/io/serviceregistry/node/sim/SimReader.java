package io.serviceregistry.node.sim;

import java.time.Duration;

/**
 * A simulated client that checks that reads are linearizable, and that the staleness reported for local reads is correct. Half of its reads
 * go to a node that has not seen the latest term, if there is one.
 */
final class SimReader {
    private static final Duration TIMEOUT = Duration.ofMillis(2_500);

    private final SimCluster cluster;
    private final SimWorld world;
    private final SimClientCalls calls;

    SimReader(SimCluster cluster, SimClientCalls calls) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.calls = calls;
    }

    void readRepeatedly() {
        if (cluster.isQuiet()) {
            return;
        }
        world.after(world.between(20, 200), this::readRepeatedly);
        SimNode node = world.oneIn(2) ? cluster.staleNode().orElseGet(cluster::anyClientNode) : cluster.anyClientNode();
        if (node.isRunning() && node.isTrusted()) {
            cluster.checker().checkLocalRead(node);
        }
        long floor = cluster.checker().acknowledgedIndex();
        calls.call(
                node,
                3_000 * SimWorld.MILLI,
                target -> target.read(TIMEOUT),
                view -> cluster.checker().checkRead(node, floor, view.image()),
                failure -> {});
    }
}
