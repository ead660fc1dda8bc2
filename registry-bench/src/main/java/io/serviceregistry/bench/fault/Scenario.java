package io.serviceregistry.bench.fault;

import io.serviceregistry.bench.cluster.MovableClocks;
import io.serviceregistry.bench.cluster.NetworkNamespaces;
import io.serviceregistry.bench.cluster.PowerDisks;
import io.serviceregistry.bench.storm.ClockFaults;
import io.serviceregistry.bench.storm.DiskFaults;
import io.serviceregistry.bench.storm.Kind;
import io.serviceregistry.bench.storm.NetworkFaults;
import io.serviceregistry.bench.storm.PowerCuts;
import io.serviceregistry.bench.storm.ProcessFaults;
import io.serviceregistry.testkit.Strace;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * What {@link FaultRun} does to a cluster under load.
 *
 * @param kinds of faults, each as often as any other; one that is named twice, twice as often
 * @param faults how many in all
 * @param atLeader whether all are aimed at the leader, which is asked for reads all the while; otherwise at any node
 * @param inCompany whether some have another beside them at the same time
 */
public record Scenario(List<Kind> kinds, int faults, boolean atLeader, boolean inCompany) {
    /** Makes one, and with it what its faults need around the nodes. */
    interface Recipe {
        Scenario in(Surroundings around);
    }

    public Scenario {
        kinds = List.copyOf(kinds);
        if (faults < 0) {
            throw new IllegalArgumentException("faults: " + faults + " (expected: >= 0)");
        }
    }

    /** The leader killed, paused and cut off, as often as the plan says. */
    static Recipe leader(FaultPlan plan) {
        return around -> {
            List<Kind> kinds = new ArrayList<>(Collections.nCopies(plan.kills(), ProcessFaults.KILL));
            kinds.addAll(Collections.nCopies(plan.pauses(), ProcessFaults.PAUSE));
            if (plan.isolations() > 0 && around.has(plan.isolations() + " isolations", NetworkNamespaces.missing())) {
                kinds.addAll(Collections.nCopies(plan.isolations(), NetworkFaults.LEADER_ISOLATED));
                around.addNetwork();
            }
            return new Scenario(kinds, kinds.size(), true, false);
        };
    }

    /** None, for a run that does other things. */
    static Recipe none() {
        return around -> new Scenario(List.of(), 0, false, false);
    }

    /** All nodes down for three times the longest TTL. */
    static Recipe outage() {
        return around -> new Scenario(List.of(ProcessFaults.OUTAGE), 1, false, false);
    }

    /** Disks whose power can be cut. {@link FaultRun} injects the partial cuts; {@link PowerRun} cuts all nodes instead. */
    static Recipe power(int cuts) {
        return around -> {
            boolean possible = around.has(cuts + " power cuts", PowerDisks.missing());
            if (possible) {
                around.addPower();
            }
            return new Scenario(PowerCuts.PARTIAL, possible ? cuts : 0, false, false);
        };
    }

    /** A network that can be partitioned, for {@link DamageRun}. */
    static Recipe damage(int faults) {
        return around -> {
            if (around.has("partitions", NetworkNamespaces.missing())) {
                around.addNetwork();
            }
            return new Scenario(List.of(), faults, false, false);
        };
    }

    /** So many faults of every kind that this machine can do. */
    static Recipe storm(FaultPlan plan, int faults) {
        return around -> {
            List<Kind> kinds = new ArrayList<>(ProcessFaults.ALL);
            if (around.has("slow and failing disks", Strace.missing())) {
                kinds.addAll(DiskFaults.TRACED);
            }
            String last = "n" + plan.nodes();
            try {
                kinds.add(DiskFaults.full(last, around.addSmallDisk(last)));
            } catch (IllegalStateException e) {
                around.has("full disk", Optional.of(String.valueOf(e.getMessage())));
            }
            if (around.has("faults of the network", NetworkNamespaces.missing())) {
                kinds.addAll(NetworkFaults.ALL);
                if (around.has("slow links", NetworkNamespaces.missingDetours())) {
                    kinds.add(NetworkFaults.SLOW_LINKS);
                }
                around.addNetwork();
            }
            if (around.has("jumps of the wall clock", MovableClocks.missing())) {
                kinds.addAll(ClockFaults.ALL);
                around.addClocks();
            }
            return new Scenario(kinds, faults, false, true);
        };
    }
}
