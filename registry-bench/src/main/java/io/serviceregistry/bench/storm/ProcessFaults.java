package io.serviceregistry.bench.storm;

import io.serviceregistry.bench.storm.Kind.Reach;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/** Process faults: crashes, pauses and restarts of nodes. */
public final class ProcessFaults {
    private static final int SUCCESSION = 3;

    /** Kills a minority of the nodes with SIGKILL, and restarts them after up to 3 s. */
    public static final Kind KILL = Kind.of("kill", Reach.MINORITY, (ground, victims, random) -> {
        ground.kill(victims);
        return Injury.of(Kind.between(0, 3_000, random), () -> victims.forEach(ground::restart));
    });

    /** Pauses a minority with SIGSTOP for 0.3 to 8 s, which ranges from less than an election timeout to more than a lease TTL. */
    public static final Kind PAUSE = Kind.of(
            "pause",
            Reach.MINORITY,
            (ground, victims, random) -> pause(ground, victims, Kind.between(300, 8_000, random)));

    /** Kills all nodes, and restarts them after three times the workload's longest TTL. No lease may expire because of the outage. */
    public static final Kind OUTAGE = Kind.of("outage", Reach.ALL, (ground, victims, random) -> {
        ground.kill(victims);
        return Injury.of(Duration.ofSeconds(15), () -> victims.forEach(ground::restart));
    });

    /** The process faults of the {@code storm} scenario. */
    public static final List<Kind> ALL = List.of(
            KILL,
            PAUSE,
            // Stops a node with SIGTERM, which lets it hand over its work before it exits, and restarts it.
            Kind.of("graceful restart", Reach.ONE, (ground, victims, random) -> {
                victims.forEach(node -> {
                    ground.attack(node);
                    ground.mayEnd(node);
                    ground.process(node).stop();
                });
                return Injury.of(Kind.between(0, 1_000, random), () -> victims.forEach(ground::restart));
            }),
            // Kills all nodes, and restarts them in random order.
            Kind.of("kill of all nodes", Reach.ALL, (ground, victims, random) -> {
                ground.kill(victims);
                List<String> order = Lots.shuffled(victims, random);
                return Injury.of(Kind.between(200, 3_000, random), () -> order.forEach(ground::restart));
            }),
            // Pauses all nodes for 1 to 8 s, which can exceed the TTL of the workload's leases.
            Kind.of(
                    "pause of all nodes",
                    Reach.ALL,
                    (ground, victims, random) -> pause(ground, victims, Kind.between(1_000, 8_000, random))),
            Kind.of("kills in quick succession", Reach.ALL, ProcessFaults::killInSuccession));

    private ProcessFaults() {}

    private static Injury pause(Ground ground, List<String> victims, Duration time) {
        victims.forEach(node -> {
            ground.attack(node);
            ground.process(node).pause();
        });
        return Injury.of(
                time, () -> victims.forEach(node -> ground.process(node).resume()));
    }

    /** Kills and restarts the current leader three times, at intervals shorter than a node's startup time. */
    private static Injury killInSuccession(Ground ground, List<String> victims, RandomGenerator random) {
        for (int i = 0; i < SUCCESSION; i++) {
            String node = ground.leader().orElseGet(() -> victims.get(random.nextInt(victims.size())));
            ground.kill(List.of(node));
            ground.restart(node);
            ground.elapse(Kind.between(300, 1_500, random));
        }
        return Injury.of(Duration.ZERO, () -> {});
    }
}
