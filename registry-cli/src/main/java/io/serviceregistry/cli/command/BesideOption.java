package io.serviceregistry.cli.command;

import picocli.CommandLine.Option;

/** The {@code --beside-old} option, which allows a restore while the cluster that produced the backup is still running. */
final class BesideOption {
    @Option(
            names = "--beside-old",
            description =
                    "Restore although members of the cluster that the backup is of can still be reached: to try one out.")
    private boolean beside;

    boolean isAllowed() {
        return beside;
    }
}
