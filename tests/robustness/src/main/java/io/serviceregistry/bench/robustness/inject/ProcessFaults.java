package io.serviceregistry.bench.robustness.inject;

import io.serviceregistry.bench.robustness.inject.FaultType.VictimScope;
import io.serviceregistry.testkit.Polling;
import io.serviceregistry.testkit.ServerProcess;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/** Process faults: crashes, pauses and restarts of nodes. */
public final class ProcessFaults {
    private static final int REPEATED_KILLS = 3;

    /** Kills a minority of the nodes with SIGKILL, and restarts them after up to 3 s. */
    public static final FaultType KILL = FaultType.of("kill", VictimScope.MINORITY, (target, victims, random) -> {
        target.kill(victims);
        return InjectedFault.of(FaultType.randomDuration(0, 3_000, random), () -> victims.forEach(target::restart));
    });

    /** Pauses a minority with SIGSTOP for 0.3 to 8 s, which ranges from less than an election timeout to more than a lease TTL. */
    public static final FaultType PAUSE = FaultType.of("pause", VictimScope.MINORITY, pause(300));

    /** Kills all nodes, and restarts them after three times the workload's longest TTL. No lease may expire because of the outage. */
    public static final FaultType OUTAGE = FaultType.of("outage", VictimScope.ALL, (target, victims, random) -> {
        target.kill(victims);
        return InjectedFault.of(Duration.ofSeconds(15), () -> victims.forEach(target::restart));
    });

    /** The process faults of the {@code storm} scenario. */
    public static final List<FaultType> ALL = List.of(
            KILL,
            PAUSE,
            // Stops a node with SIGTERM, which lets it hand over its work before it exits, and restarts it.
            FaultType.of("graceful restart", VictimScope.ONE, (target, victims, random) -> {
                victims.forEach(node -> {
                    target.markFaulty(node);
                    target.expectExit(node);
                    target.process(node).stop();
                });
                return InjectedFault.of(
                        FaultType.randomDuration(0, 1_000, random), () -> victims.forEach(target::restart));
            }),
            // Kills all nodes, and restarts them in random order.
            FaultType.of("kill of all nodes", VictimScope.ALL, (target, victims, random) -> {
                target.kill(victims);
                List<String> order = SeededShuffle.shuffled(victims, random);
                return InjectedFault.of(
                        FaultType.randomDuration(200, 3_000, random), () -> order.forEach(target::restart));
            }),
            // Pauses all nodes for 1 to 8 s, which can exceed the TTL of the workload's leases.
            FaultType.of("pause of all nodes", VictimScope.ALL, pause(1_000)),
            FaultType.of("kills in quick succession", VictimScope.ALL, ProcessFaults::killRepeatedly));

    private ProcessFaults() {}

    private static FaultType.Injector pause(long minMillis) {
        return (target, victims, random) -> {
            victims.forEach(target::markFaulty);
            List<ServerProcess> processes =
                    victims.stream().map(target::process).toList();
            processes.forEach(ServerProcess::pause);
            Duration time = FaultType.randomDuration(minMillis, 8_000, random);
            return InjectedFault.of(time, () -> processes.forEach(ServerProcess::resume));
        };
    }

    /** Kills and restarts the current leader three times, at intervals shorter than a node's startup time. */
    private static InjectedFault killRepeatedly(
            FaultTargetCluster target, List<String> victims, RandomGenerator random) {
        for (int i = 0; i < REPEATED_KILLS; i++) {
            String node = target.leader().orElseGet(() -> victims.get(random.nextInt(victims.size())));
            target.kill(List.of(node));
            target.restart(node);
            Polling.sleep(FaultType.randomDuration(300, 1_500, random));
        }
        return InjectedFault.of(Duration.ZERO, () -> {});
    }
}
