package io.serviceregistry.cli.command.option;

import picocli.CommandLine.Option;

/** The {@code --beside-old} option, which allows a restore while the cluster that produced the backup is still running. */
public final class RestoreBesideOldClusterOption {
    @Option(
            names = "--beside-old",
            description =
                    "Restore even if members of the original cluster are reachable, for example to test a backup.")
    private boolean beside;

    public boolean isAllowed() {
        return beside;
    }
}
