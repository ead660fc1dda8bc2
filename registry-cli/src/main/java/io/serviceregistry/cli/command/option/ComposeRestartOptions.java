package io.serviceregistry.cli.command.option;

import picocli.CommandLine.Option;

/** Options of {@code cluster rolling-restart} that select a Docker Compose cluster instead of the local cluster. */
public final class ComposeRestartOptions extends ComposeProjectOptions {
    @Option(
            names = "--compose",
            required = true,
            description = "Restart a Docker Compose cluster instead of the local cluster.")
    private boolean compose;

    @Option(
            names = "--recreate",
            description = "Recreate each container with the current image and settings, to roll out a new version.")
    private boolean recreate;

    public boolean recreates() {
        return recreate;
    }
}
