package io.serviceregistry.cli.command.option;

import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.client.Drain;
import io.serviceregistry.client.TrafficShift;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Options that specify the reason, owner and lifetime of an override. */
public final class OverrideOptions {
    @Option(names = "--reason", paramLabel = "TEXT", description = "Free-form reason for the override.")
    private @Nullable String reason;

    @Option(
            names = "--owner",
            paramLabel = "NAME",
            description = "Person responsible for the override. Informational only. Default: $USER.")
    private @Nullable String owner;

    @Option(
            names = {"--for", "--expires"},
            paramLabel = "DURATION",
            converter = Lifetime.class,
            description =
                    "Time until the override expires, or 'never'. Default: for a host, 4h after its last instance has left; unchanged for an existing weight; otherwise never.")
    private @Nullable Duration expires;

    /** Parses a positive duration, or "never" as zero. */
    static final class Lifetime implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            if (text.strip().equalsIgnoreCase("never")) {
                return Duration.ZERO;
            }
            Duration lifetime = new DurationConverter().convert(text);
            if (lifetime.toMillis() <= 0) {
                throw new TypeConversionException(text + " (expected: at least 1ms, or never)");
            }
            return lifetime;
        }
    }

    public Drain applyTo(Drain drain, CliInvocationContext session) {
        return drain.withReason(reason == null ? "" : reason)
                .withOwner(owner(session))
                .withExpiresAfter(expires);
    }

    public TrafficShift applyTo(TrafficShift shift, CliInvocationContext session) {
        return shift.withReason(reason).withOwner(owner(session)).withExpiresAfter(expires);
    }

    private String owner(CliInvocationContext session) {
        return owner != null ? owner : session.userName();
    }
}
