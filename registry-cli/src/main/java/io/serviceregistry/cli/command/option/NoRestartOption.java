package io.serviceregistry.cli.command.option;

import io.serviceregistry.cli.local.RestartPolicy;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The {@code --no-restart} option, which disables the automatic restart of local nodes. */
public final class NoRestartOption {
    @Option(names = "--no-restart", description = "Do not restart nodes that exit unexpectedly.")
    private boolean noRestart;

    public Optional<RestartPolicy> supervision() {
        return noRestart ? Optional.empty() : Optional.of(RestartPolicy.DEFAULT);
    }
}
