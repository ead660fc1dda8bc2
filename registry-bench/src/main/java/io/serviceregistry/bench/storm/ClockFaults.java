package io.serviceregistry.bench.storm;

import io.serviceregistry.bench.cluster.MovableClocks;
import io.serviceregistry.bench.storm.Kind.Reach;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Clock faults: wall clocks jump forward or back by one second to eleven days, and are later reset. All guarantees must still hold, because
 * none may depend on a wall clock.
 */
public final class ClockFaults {
    private static final double MOST_DIGITS = 6;

    /** Clock jumps on a minority of the nodes and on all nodes, each node with its own offset. */
    public static final List<Kind> ALL = List.of(
            Kind.of("wall clock jump", Reach.MINORITY, ClockFaults::jump),
            Kind.of("wall clock skew on all nodes", Reach.ALL, ClockFaults::jump));

    private ClockFaults() {}

    private static Injury jump(Ground ground, List<String> victims, RandomGenerator random) {
        victims.forEach(node -> {
            // Log-uniform, so that jumps of seconds are as likely as jumps of days.
            long seconds = (long) Math.pow(10, random.nextDouble(MOST_DIGITS));
            ground.clocks().move(node, Duration.ofSeconds(random.nextBoolean() ? seconds : -seconds));
        });
        return Injury.of(
                MovableClocks.SEEN_WITHIN.plus(Kind.between(500, 4_000, random)),
                () -> victims.forEach(node -> ground.clocks().move(node, Duration.ZERO)));
    }
}
