package io.serviceregistry.bench.robustness.inject;

import io.serviceregistry.bench.robustness.inject.FaultType.VictimScope;
import io.serviceregistry.internal.expiry.AbandonedLeaseChecker;
import io.serviceregistry.testkit.ServerProcess;
import io.serviceregistry.testkit.Strace;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;

/** Faults that make disks and processes slow instead of stopping them. A quorum can still commit. Their durations are minimums. */
public final class SlownessFaults {
    private static final Duration SLOW_FSYNC = Duration.ofSeconds(1);

    /** The faults that need strace. */
    public static final List<FaultType> DISKS = List.of(
            FaultType.of(
                    "slow disk",
                    VictimScope.ONE,
                    (target, victims, random) ->
                            untilHealed(delayFsyncs(target, victims, FaultType.randomDuration(300, 1_500, random)))),
            FaultType.of(
                    "slow disks",
                    VictimScope.ALL,
                    (target, victims, random) -> untilHealed(delayFsyncs(target, victims, SLOW_FSYNC))),
            FaultType.of("slow disks and a kill of the leader", VictimScope.LEADER, SlownessFaults::killOnSlowDisks)
                    .exclusive());

    public static final List<FaultType> PROCESSES = List.of(
            FaultType.of(
                    "hung process",
                    VictimScope.MINORITY,
                    (target, victims, random) -> untilHealed(hang(target, victims))),
            FaultType.of(
                            "hung minority and repeated pauses of",
                            VictimScope.ONE,
                            SlownessFaults::pauseBesideHungMinority)
                    .exclusive(),
            // A CPU quota has the same effect, but needs a cgroup.
            FaultType.of("CPU starvation", VictimScope.ONE, (target, victims, random) -> {
                Duration period = FaultType.randomDuration(200, 1_000, random);
                return untilHealed(pauseRepeatedly(target, victims.get(0), period, 0.9));
            }),
            FaultType.of(
                            "CPU starvation under polling clients",
                            VictimScope.FOLLOWER,
                            SlownessFaults::starveWhilePolled)
                    .exclusive());

    private SlownessFaults() {}

    /** Delays the fsyncs of the nodes' Raft logs, but not those of a received snapshot. Returns the action that ends the delay. */
    public static Runnable delayLogFsyncs(FaultTargetCluster target, List<String> nodes, Duration delay) {
        return delayCalls("fdatasync", target, nodes, delay);
    }

    private static InjectedFault untilHealed(Runnable... heals) {
        return InjectedFault.of(Duration.ZERO, () -> List.of(heals).forEach(Runnable::run));
    }

    private static InjectedFault killOnSlowDisks(
            FaultTargetCluster target, List<String> victims, RandomGenerator random) {
        Runnable disks = delayFsyncs(target, others(target, victims), SLOW_FSYNC);
        target.kill(victims);
        return untilHealed(disks, () -> victims.forEach(target::restart));
    }

    /** The victim is needed for the quorum, and pauses for 2.5 s in every 10 s. */
    private static InjectedFault pauseBesideHungMinority(
            FaultTargetCluster target, List<String> victims, RandomGenerator random) {
        List<String> others = SeededShuffle.shuffled(others(target, victims), random);
        return untilHealed(
                hang(target, others.subList(0, others.size() / 2)),
                pauseRepeatedly(target, victims.get(0), Duration.ofSeconds(10), 0.25));
    }

    /**
     * Gives a follower a twentieth of the time while clients keep connecting to it, so that it stays behind with them. That must not keep
     * dead leases alive, so the fault outlasts their bound.
     */
    private static InjectedFault starveWhilePolled(
            FaultTargetCluster target, List<String> victims, RandomGenerator random) {
        Runnable resume = pauseRepeatedly(target, victims.get(0), Duration.ofMillis(400), 0.95);
        PollingClients clients = new PollingClients(target.cluster().member(victims.get(0)));
        return InjectedFault.of(AbandonedLeaseChecker.BOUND.plusSeconds(13), () -> {
            clients.close();
            resume.run();
        });
    }

    private static List<String> others(FaultTargetCluster target, List<String> victims) {
        return target.nodes().stream().filter(node -> !victims.contains(node)).toList();
    }

    private static Runnable delayFsyncs(FaultTargetCluster target, List<String> nodes, Duration delay) {
        return delayCalls("fsync,fdatasync", target, nodes, delay);
    }

    private static Runnable delayCalls(String calls, FaultTargetCluster target, List<String> nodes, Duration delay) {
        nodes.forEach(target::markFaulty);
        String inject = "inject=" + calls + ":delay_enter=" + delay.toMillis() * 1_000;
        List<Strace> traces = nodes.stream()
                .map(node -> Strace.attach(target.process(node).pid(), "-e", "trace=" + calls, "-e", inject))
                .toList();
        return () -> traces.forEach(Strace::close);
    }

    private static Runnable hang(FaultTargetCluster target, List<String> nodes) {
        nodes.forEach(target::markFaulty);
        nodes.forEach(node -> target.process(node).pause());
        return () -> nodes.forEach(node -> target.process(node).resume());
    }

    /** Sends the signals from one shell, because a new process for each would distort short intervals. */
    private static Runnable pauseRepeatedly(
            FaultTargetCluster target, String node, Duration period, double pausedShare) {
        target.markFaulty(node);
        ServerProcess victim = target.process(node);
        ServerProcess shell = pauseRepeatedly(victim, target.cluster().directory(), period, pausedShare);
        return () -> {
            shell.kill();
            victim.resume();
        };
    }

    /** Returns the process that sends the signals. The victim may be paused when that process ends. */
    static ServerProcess pauseRepeatedly(ServerProcess victim, Path directory, Duration period, double pausedShare) {
        double seconds = period.toMillis() / 1e3;
        String loop = String.format(
                Locale.ROOT,
                "while kill -s STOP %1$d; do sleep %2$.3f; kill -s CONT %1$d; sleep %3$.3f; done",
                victim.pid(),
                seconds * pausedShare,
                seconds * (1 - pausedShare));
        return ServerProcess.start(
                "pauses", List.of("/bin/sh", "-c", loop), directory, directory.resolve("pauses.log"));
    }
}
