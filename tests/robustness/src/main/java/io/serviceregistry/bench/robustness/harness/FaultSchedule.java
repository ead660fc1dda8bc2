package io.serviceregistry.bench.robustness.harness;

import io.serviceregistry.bench.cluster.NetworkNamespaces;
import io.serviceregistry.bench.robustness.inject.ClockFaults;
import io.serviceregistry.bench.robustness.inject.DiskFaults;
import io.serviceregistry.bench.robustness.inject.FakeWallClocks;
import io.serviceregistry.bench.robustness.inject.FaultInjectionEnvironment;
import io.serviceregistry.bench.robustness.inject.FaultType;
import io.serviceregistry.bench.robustness.inject.NetworkFaults;
import io.serviceregistry.bench.robustness.inject.PowerCuts;
import io.serviceregistry.bench.robustness.inject.PowerLossDisks;
import io.serviceregistry.bench.robustness.inject.ProcessFaults;
import io.serviceregistry.bench.robustness.inject.ReplicaFaults;
import io.serviceregistry.bench.robustness.inject.SeededShuffle;
import io.serviceregistry.bench.robustness.inject.SlownessFaults;
import io.serviceregistry.testkit.Strace;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * The faults that a robustness test injects into a cluster under load.
 *
 * @param kinds the fault types, which are injected equally often; a type that is listed twice is injected twice as often
 * @param faults the total number of faults
 * @param targetsLeader whether every fault of {@code kinds} hits the leader, which then receives bursts of reads; otherwise any node can be hit
 * @param allowsOverlap whether two faults may be active at the same time
 * @param replicaFaults those of the faults that hit read replicas, in order; they never overlap with another fault
 */
public record FaultSchedule(
        List<FaultType> kinds,
        int faults,
        boolean targetsLeader,
        boolean allowsOverlap,
        List<FaultType> replicaFaults) {
    /** Creates a fault schedule, and adds the network, clocks or disks that its faults need to the environment. */
    public interface Factory {
        FaultSchedule create(FaultInjectionEnvironment environment);
    }

    public FaultSchedule {
        kinds = List.copyOf(kinds);
        replicaFaults = List.copyOf(replicaFaults);
        if (faults < 0) {
            throw new IllegalArgumentException("faults: " + faults + " (expected: >= 0)");
        }
    }

    private FaultSchedule(List<FaultType> kinds, int faults, boolean targetsLeader, boolean allowsOverlap) {
        this(kinds, faults, targetsLeader, allowsOverlap, List.of());
    }

    /** Adds {@code count} faults of read replicas to a schedule. Every type is drawn once before any is repeated. */
    public static Factory withReplicaFaults(Factory ofVoters, int count, long seed) {
        if (count == 0) {
            return ofVoters;
        }
        return environment -> {
            List<FaultType> types = new ArrayList<>(ReplicaFaults.PROCESSES);
            if (environment.checkAvailable("isolations of replicas", NetworkNamespaces.unavailableReason())) {
                types.addAll(ReplicaFaults.PARTITIONS);
                environment.addNetwork();
            }
            SplittableRandom random = new SplittableRandom(seed);
            List<FaultType> drawn = new ArrayList<>();
            while (drawn.size() < count) {
                drawn.addAll(SeededShuffle.shuffled(types, random));
            }
            FaultSchedule base = ofVoters.create(environment);
            return new FaultSchedule(
                    base.kinds, base.faults + count, base.targetsLeader, base.allowsOverlap, drawn.subList(0, count));
        };
    }

    /** Returns a schedule that kills, pauses and partitions the leader the given numbers of times. */
    public static Factory leader(int kills, int pauses, int isolations) {
        return environment -> {
            List<FaultType> kinds = new ArrayList<>(Collections.nCopies(kills, ProcessFaults.KILL));
            kinds.addAll(Collections.nCopies(pauses, ProcessFaults.PAUSE));
            if (isolations > 0
                    && environment.checkAvailable(isolations + " isolations", NetworkNamespaces.unavailableReason())) {
                kinds.addAll(Collections.nCopies(isolations, NetworkFaults.LEADER_ISOLATED));
                environment.addNetwork();
            }
            return new FaultSchedule(kinds, kinds.size(), true, false);
        };
    }

    /** Returns an empty schedule, for a scenario that injects its own faults. */
    public static Factory none() {
        return environment -> new FaultSchedule(List.of(), 0, false, false);
    }

    /** Returns a schedule that takes all nodes down once, for three times the longest TTL. */
    public static Factory outage() {
        return environment -> new FaultSchedule(List.of(ProcessFaults.OUTAGE), 1, false, false);
    }

    /**
     * Returns a schedule of partial power cuts, and sets up the disks for them. {@code PowerLossScenario} uses the same disks, but cuts all nodes.
     */
    public static Factory power(int cuts) {
        return environment -> {
            boolean possible = environment.checkAvailable(cuts + " power cuts", PowerLossDisks.unavailableReason());
            if (possible) {
                environment.addPowerLossDisks();
            }
            return new FaultSchedule(PowerCuts.PARTIAL, possible ? cuts : 0, false, false);
        };
    }

    /** Returns an empty schedule with a network that can be partitioned, for {@code FileCorruptionScenario}. */
    public static Factory damage(int faults) {
        return environment -> {
            if (environment.checkAvailable("partitions", NetworkNamespaces.unavailableReason())) {
                environment.addNetwork();
            }
            return new FaultSchedule(List.of(), faults, false, false);
        };
    }

    /** Returns an empty schedule for {@code SlowFollowerSnapshotScenario}, without faults if disks cannot be slowed down. */
    public static Factory slowLogs(int faults) {
        return environment -> {
            boolean possible = environment.checkAvailable("slow disks", Strace.unavailableReason());
            return new FaultSchedule(List.of(), possible ? faults : 0, false, false);
        };
    }

    /** Returns a schedule of {@code faults} faults, drawn from all types that this machine supports. */
    public static Factory storm(FaultTestSettings plan, int faults) {
        return environment -> {
            List<FaultType> kinds = new ArrayList<>(ProcessFaults.ALL);
            if (environment.checkAvailable("slow and failing disks", Strace.unavailableReason())) {
                kinds.addAll(DiskFaults.SYSCALL_FAULTS);
            }
            String last = "n" + plan.nodes();
            try {
                kinds.add(DiskFaults.full(last, environment.addSmallDisk(last)));
            } catch (IllegalStateException e) {
                environment.checkAvailable("full disk", Optional.of(String.valueOf(e.getMessage())));
            }
            addNetworkFaults(environment, NetworkFaults.ALL, kinds);
            if (environment.checkAvailable("wall clock jumps", FakeWallClocks.unavailableReason())) {
                kinds.addAll(ClockFaults.ALL);
                environment.addClocks();
            }
            return new FaultSchedule(kinds, faults, false, true);
        };
    }

    /** Returns a schedule of {@code faults} partial failures, for {@code DegradedScenario}. */
    public static Factory degraded(int faults) {
        return environment -> {
            List<FaultType> kinds = new ArrayList<>(SlownessFaults.PROCESSES);
            if (environment.checkAvailable("slow disks", Strace.unavailableReason())) {
                kinds.addAll(SlownessFaults.DISKS);
            }
            addNetworkFaults(environment, NetworkFaults.BLOCKED_PORTS, kinds);
            return new FaultSchedule(kinds, faults, false, true);
        };
    }

    /** Adds the given faults and slow links to {@code kinds}, as far as this machine supports them. */
    private static void addNetworkFaults(
            FaultInjectionEnvironment environment, List<FaultType> faults, List<FaultType> kinds) {
        if (environment.checkAvailable("network faults", NetworkNamespaces.unavailableReason())) {
            kinds.addAll(faults);
            if (environment.checkAvailable("slow links", NetworkNamespaces.redirectUnavailableReason())) {
                kinds.add(NetworkFaults.SLOW_LINKS);
            }
            environment.addNetwork();
        }
    }
}
