package io.serviceregistry.bench.benchmark;

import io.serviceregistry.bench.load.LoadPhases;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code --warm-up} and {@code --seconds} options of a timed load. */
public final class LoadDurationOptions {
    @Option(names = "--warm-up", paramLabel = "SECONDS", description = "Duration of the warm-up.")
    private double warmUp;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "Duration of the measurement.")
    private double seconds;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    public LoadDurationOptions(double warmUp, double seconds) {
        this.warmUp = warmUp;
        this.seconds = seconds;
    }

    /** Returns the phases. Throws {@link ParameterException} if a duration is out of range. */
    public LoadPhases get() {
        try {
            return LoadPhases.ofSeconds(warmUp, seconds);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(
                    command.commandLine(), "--warm-up must be 0 or more, and --seconds above 0", e);
        }
    }
}
