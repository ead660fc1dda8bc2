package io.serviceregistry.cli.command;

import io.serviceregistry.cli.local.Supervision;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The {@code --no-restart} option, which disables the automatic restart of local nodes. */
final class RestartOption {
    @Option(names = "--no-restart", description = "Do not restart nodes that exit unexpectedly.")
    private boolean noRestart;

    Optional<Supervision> supervision() {
        return noRestart ? Optional.empty() : Optional.of(Supervision.DEFAULT);
    }
}
