package io.serviceregistry.cli.command.option;

import java.time.Duration;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that sets when a grant expires. */
public final class GrantLifetimeOption {
    @Option(
            names = "--for",
            paramLabel = "DURATION|never",
            converter = DurationOrKeyword.RemoveAfter.class,
            description =
                    "Time until the grant expires, in registry time. Default: unchanged, or never for a new grant.")
    private @Nullable DurationOrKeyword lifetime;

    /** Returns the lifetime, which is 0 for never, or empty if the option is absent. */
    public OptionalLong millis() {
        if (lifetime == null) {
            return OptionalLong.empty();
        }
        if (Duration.ZERO.equals(lifetime.duration())) {
            throw new IllegalArgumentException("--for: 0s (expected: a longer time, or never)");
        }
        return OptionalLong.of(
                Objects.requireNonNullElse(lifetime.duration(), Duration.ZERO).toMillis());
    }
}
