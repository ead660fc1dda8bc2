package io.serviceregistry.bench.benchmark.fleet;

import java.util.stream.IntStream;
import picocli.CommandLine.Option;

/** The durations of a fleet's phases, in seconds. */
final class FleetTimingOptions {
    @Option(names = "--ramp", paramLabel = "SECONDS", description = "Time over which the clients start.")
    int rampSeconds = 2;

    @Option(names = "--timeout", paramLabel = "SECONDS", description = "Time that the fleet gets to recover.")
    int timeoutSeconds = 180;

    @Option(names = "--steady", paramLabel = "SECONDS", description = "Duration of a steady phase.")
    int steadySeconds = 30;

    @Option(
            names = "--rolling-pause",
            paramLabel = "SECONDS",
            description = "Time between one server's readiness and the next one's stop.")
    int rollingPauseSeconds = 10;

    @Option(
            names = "--rebalance",
            paramLabel = "SECONDS",
            description = "Wait after a rolling restart, before each server's clients are counted.")
    int rebalanceSeconds = 10;

    @Option(names = "--linger", paramLabel = "SECONDS", description = "Wait for late expiries after the last phase.")
    int lingerSeconds = 20;

    boolean isValid() {
        return IntStream.of(
                        rampSeconds,
                        timeoutSeconds,
                        steadySeconds,
                        rollingPauseSeconds,
                        rebalanceSeconds,
                        lingerSeconds)
                .allMatch(seconds -> seconds >= 0);
    }
}
