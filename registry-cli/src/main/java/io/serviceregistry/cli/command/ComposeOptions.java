package io.serviceregistry.cli.command;

import picocli.CommandLine.Option;

/** Options of {@code cluster rolling-restart} that select a Docker Compose cluster instead of the local cluster. */
final class ComposeOptions extends ProjectOptions {
    @Option(
            names = "--compose",
            required = true,
            description = "Restart a Docker Compose cluster instead of the local cluster.")
    private boolean compose;

    @Option(
            names = "--recreate",
            description = "Recreate each container with the current image and settings, to roll out a new version.")
    private boolean recreate;

    boolean recreates() {
        return recreate;
    }
}
