package io.serviceregistry.bench.robustness.inject;

import io.serviceregistry.bench.robustness.inject.FaultType.VictimScope;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Clock faults: wall clocks jump forward or back by one second to eleven days, and are later reset. All guarantees must still hold, because
 * none may depend on a wall clock.
 */
public final class ClockFaults {
    private static final double MAX_DIGITS = 6;

    /** Clock jumps on a minority of the nodes and on all nodes, each node with its own offset. */
    public static final List<FaultType> ALL = List.of(
            FaultType.of("wall clock jump", VictimScope.MINORITY, ClockFaults::jump),
            FaultType.of("wall clock skew on all nodes", VictimScope.ALL, ClockFaults::jump));

    private ClockFaults() {}

    private static InjectedFault jump(FaultTargetCluster target, List<String> victims, RandomGenerator random) {
        victims.forEach(node -> {
            // Log-uniform, so that jumps of seconds are as likely as jumps of days.
            long seconds = (long) Math.pow(10, random.nextDouble(MAX_DIGITS));
            target.environment().clocks().shift(node, Duration.ofSeconds(random.nextBoolean() ? seconds : -seconds));
        });
        return InjectedFault.of(
                FakeWallClocks.MAX_SHIFT_DELAY.plus(FaultType.randomDuration(500, 4_000, random)),
                () -> victims.forEach(node -> target.environment().clocks().shift(node, Duration.ZERO)));
    }
}
