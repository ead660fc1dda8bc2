package io.serviceregistry.cli.command.option;

import java.time.Duration;
import picocli.CommandLine.Option;

/** The {@code --within} option, which sets how far back {@code access check} searches for calls that lack a permission. */
public final class AccessCheckWindowOption {
    @Option(
            names = "--within",
            paramLabel = "DURATION",
            defaultValue = "5m",
            description = "Check the calls made within this period. Nodes keep at most one day of calls, and none"
                    + " from before their last start. Default: ${DEFAULT-VALUE}.")
    private Duration within = Duration.ZERO;

    public Duration value() {
        return within;
    }
}
