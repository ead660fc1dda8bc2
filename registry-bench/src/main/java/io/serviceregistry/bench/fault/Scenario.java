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
 * The faults that a robustness test injects into a cluster under load.
 *
 * @param kinds the fault types, which are injected equally often; a type that is listed twice is injected twice as often
 * @param faults the total number of faults
 * @param atLeader whether every fault hits the leader, which then receives bursts of reads; otherwise any node can be hit
 * @param inCompany whether two faults may be active at the same time
 */
public record Scenario(List<Kind> kinds, int faults, boolean atLeader, boolean inCompany) {
    /** Creates a fault schedule, and adds the network, clocks or disks that its faults need to the environment. */
    interface Recipe {
        Scenario in(Surroundings around);
    }

    public Scenario {
        kinds = List.copyOf(kinds);
        if (faults < 0) {
            throw new IllegalArgumentException("faults: " + faults + " (expected: >= 0)");
        }
    }

    /** Returns a schedule that kills, pauses and partitions the leader as often as the plan specifies. */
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

    /** Returns an empty schedule, for a scenario that injects its own faults. */
    static Recipe none() {
        return around -> new Scenario(List.of(), 0, false, false);
    }

    /** Returns a schedule that takes all nodes down once, for three times the longest TTL. */
    static Recipe outage() {
        return around -> new Scenario(List.of(ProcessFaults.OUTAGE), 1, false, false);
    }

    /**
     * Returns a schedule of partial power cuts, and sets up the disks for them. {@code PowerRun} uses the same disks, but cuts all nodes.
     */
    static Recipe power(int cuts) {
        return around -> {
            boolean possible = around.has(cuts + " power cuts", PowerDisks.missing());
            if (possible) {
                around.addPower();
            }
            return new Scenario(PowerCuts.PARTIAL, possible ? cuts : 0, false, false);
        };
    }

    /** Returns an empty schedule with a network that can be partitioned, for {@code DamageRun}. */
    static Recipe damage(int faults) {
        return around -> {
            if (around.has("partitions", NetworkNamespaces.missing())) {
                around.addNetwork();
            }
            return new Scenario(List.of(), faults, false, false);
        };
    }

    /** Returns a schedule of {@code faults} faults, drawn from all types that this machine supports. */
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
            if (around.has("network faults", NetworkNamespaces.missing())) {
                kinds.addAll(NetworkFaults.ALL);
                if (around.has("slow links", NetworkNamespaces.missingDetours())) {
                    kinds.add(NetworkFaults.SLOW_LINKS);
                }
                around.addNetwork();
            }
            if (around.has("wall clock jumps", MovableClocks.missing())) {
                kinds.addAll(ClockFaults.ALL);
                around.addClocks();
            }
            return new Scenario(kinds, faults, false, true);
        };
    }
}
