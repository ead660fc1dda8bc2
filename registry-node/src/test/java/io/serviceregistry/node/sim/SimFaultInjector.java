package io.serviceregistry.node.sim;

import java.util.ArrayList;
import java.util.List;

/** Injects random faults into a simulated cluster, either one at a time or overlapping. */
final class SimFaultInjector {
    private final SimCluster cluster;
    private final SimWorld world;

    SimFaultInjector(SimCluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world();
    }

    /** Injects one fault and schedules the next. */
    void injectNext() {
        if (cluster.isQuiet()) {
            return;
        }
        boolean overload = world.oneIn(8);
        boolean hitsReplicas = !overload && !cluster.replicas().isEmpty() && !world.oneIn(3);
        long durationNanos = overload
                ? world.between(2_000, 9_000)
                : world.oneIn(hitsReplicas ? 2 : 8) ? world.between(3_000, 20_000) : world.between(100, 3_000);
        long boundedNanos = Math.min(durationNanos, cluster.faultsEndInNanos());
        if (overload) {
            overload(boundedNanos);
        } else if (hitsReplicas) {
            injectIntoReplicas(boundedNanos);
        } else {
            inject(boundedNanos);
        }
        long pauseNanos = world.between(300, 4_000);
        world.after(
                cluster.isOneFaultAtATime() ? durationNanos + 3_000 * SimWorld.MILLI + pauseNanos : pauseNanos,
                this::injectNext);
    }

    private void inject(long durationNanos) {
        SimNode node = world.oneIn(2) ? cluster.leader().orElseGet(cluster::anyNode) : cluster.anyNode();
        int fault = world.below(9);
        cluster.record("fault " + fault + " of " + node.id() + " for " + durationNanos / SimWorld.MILLI);
        switch (fault) {
            case 0, 1 -> node.pause(durationNanos);
            case 2 -> crash(node, durationNanos);
            case 3 -> partition(List.of(node), durationNanos);
            case 4 -> partition(someMinority(), durationNanos);
            case 5 -> {
                cluster.network().makeLossy(cluster.allNodes());
                world.after(durationNanos, this::heal);
            }
            case 6 -> node.raft().stepDown();
            case 7 -> {
                node.applySlowly(durationNanos);
                cluster.nodes().forEach(each -> each.changeMembership(durationNanos));
            }
            default -> {
                if (world.oneIn(3)) {
                    cluster.nodes().forEach(each -> crash(each, durationNanos));
                } else {
                    node.pause(world.between(50, 450)); // a pause short enough for a leader to keep leadership
                }
            }
        }
    }

    /** Pauses, cuts off or crashes one replica or all of them. A crash may include the voters, which then return first. */
    private void injectIntoReplicas(long durationNanos) {
        List<SimNode> victims = world.oneIn(2) ? cluster.replicas() : List.of(cluster.anyClientNode());
        int fault = world.below(4);
        cluster.record("replica fault " + fault + " of " + victims.size() + " for " + durationNanos / SimWorld.MILLI);
        switch (fault) {
            case 0 -> victims.forEach(replica -> replica.pause(durationNanos));
            case 1 -> partition(victims, durationNanos);
            case 2 -> victims.forEach(replica -> crash(replica, durationNanos));
            default -> {
                victims.forEach(replica -> crash(replica, durationNanos));
                cluster.nodes().forEach(voter -> crash(voter, durationNanos / 10));
            }
        }
    }

    /** Overloads one node, or all of them as a reconnecting fleet does. If faults may overlap, an election or a partition can follow. */
    private void overload(long durationNanos) {
        SimNode chosen = cluster.anyClientNode();
        List<SimNode> overloaded = world.oneIn(2) ? cluster.clientNodes() : List.of(chosen);
        cluster.record("overload of " + (overloaded.size() == 1 ? chosen.id() : "all") + " for "
                + durationNanos / SimWorld.MILLI);
        overloaded.forEach(node -> node.overload(durationNanos));
        cluster.checker().leases().onOverload(chosen, overloaded.size() == 1, durationNanos);
        if (!cluster.isOneFaultAtATime()) {
            long delayNanos = durationNanos / (2 + world.below(4));
            world.after(delayNanos, () -> {
                switch (world.below(4)) {
                    case 0 -> cluster.leader().ifPresent(leader -> leader.raft().stepDown());
                    case 1 -> partition(List.of(cluster.leader().orElse(chosen)), delayNanos);
                    case 2 -> partition(someMinority(), delayNanos);
                    default -> {}
                }
            });
        }
    }

    private void crash(SimNode node, long durationNanos) {
        if (node.isUp()) {
            node.crash();
            world.after(durationNanos, () -> {
                if (!node.isUp()) {
                    node.start();
                }
            });
        }
    }

    private List<SimNode> someMinority() {
        List<SimNode> minority = new ArrayList<>(cluster.nodes());
        while (minority.size() > (cluster.nodes().size() - 1) / 2) {
            minority.remove(world.below(minority.size()));
        }
        return minority;
    }

    private void partition(List<SimNode> minority, long durationNanos) {
        int directions = world.below(4); // half of the partitions are symmetric, the others one-way
        for (SimNode inside : minority) {
            for (SimNode outside : cluster.nodes()) {
                if (!minority.contains(outside)) {
                    if (directions != 0) {
                        cluster.network().cut(inside, outside);
                    }
                    if (directions != 1) {
                        cluster.network().cut(outside, inside);
                    }
                }
            }
        }
        world.after(durationNanos, this::heal);
    }

    private void heal() {
        cluster.network().heal(cluster.allNodes());
    }

    /** Heals the network and restarts all crashed nodes. */
    void repairAll() {
        heal();
        cluster.allNodes().stream().filter(node -> !node.isUp()).forEach(SimNode::start);
    }
}
