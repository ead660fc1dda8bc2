package io.serviceregistry.cli.command;

import java.time.Duration;
import picocli.CommandLine.Option;

/** The {@code --within} option, which sets how far back {@code access check} searches for calls that lack a permission. */
final class WithinOption {
    @Option(
            names = "--within",
            paramLabel = "DURATION",
            defaultValue = "5m",
            description =
                    "Calls of this time count; default: ${DEFAULT-VALUE}. Nodes remember a day, since their start.")
    private Duration within = Duration.ZERO;

    Duration value() {
        return within;
    }
}
