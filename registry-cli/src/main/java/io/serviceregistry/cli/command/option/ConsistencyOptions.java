package io.serviceregistry.cli.command.option;

import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.ReadOptions;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** The options {@code --consistency} and {@code --max-age}, which set the consistency level of a read. */
public final class ConsistencyOptions {
    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    @Option(
            names = "--consistency",
            paramLabel = "linearizable|local|at-least=REV",
            converter = Converter.class,
            description = {
                "Read consistency level.",
                "linearizable (default without --cluster or --failover): includes all acknowledged writes.",
                "at-least=REV: includes at least this revision.",
                "local: reads one node's state, even without a quorum, and reports how stale it may be."
            })
    private @Nullable ReadOptions given;

    @Option(
            names = "--max-age",
            paramLabel = "DURATION",
            description = "Maximum staleness of a local read. Fails if the data may be older.")
    private @Nullable Duration maxAge;

    public ReadOptions options() {
        return options(ClusterChoice.DEFAULT);
    }

    /** Returns the options for a read of the chosen cluster. The default is local if the read may use a mirror. */
    public ReadOptions options(ClusterChoice cluster) {
        ReadOptions read = Objects.requireNonNullElse(
                given, cluster.equals(ClusterChoice.DEFAULT) ? ReadOptions.linearizable() : ReadOptions.local());
        if (!cluster.equals(ClusterChoice.DEFAULT) && read.equals(ReadOptions.linearizable())) {
            throw new ParameterException(
                    Objects.requireNonNull(command).commandLine(),
                    "--cluster and --failover need --consistency local or at-least=REV, because a mirror lags behind its cluster;"
                            + " for a linearizable read, call that cluster");
        }
        if (maxAge == null) {
            return read;
        }
        try {
            return new ReadOptions(read.consistency(), read.minRevision(), maxAge);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(
                    Objects.requireNonNull(command).commandLine(), "--max-age needs --consistency local", e);
        }
    }

    static final class Converter implements ITypeConverter<ReadOptions> {
        private static final String AT_LEAST = "at-least=";

        @Override
        public ReadOptions convert(String value) {
            if (value.equals("linearizable")) {
                return ReadOptions.linearizable();
            }
            if (value.equals("local")) {
                return ReadOptions.local();
            }
            try {
                if (value.startsWith(AT_LEAST)) {
                    return ReadOptions.atLeast(Long.parseLong(value.substring(AT_LEAST.length())));
                }
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException("'" + value + "' has no valid revision (expected: at-least=NUMBER)");
            }
            throw new TypeConversionException(
                    "'" + value + "' is not a consistency level (expected: linearizable, local, or at-least=REV)");
        }
    }
}
