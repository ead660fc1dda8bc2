package io.serviceregistry.cli.command;

import io.serviceregistry.client.InstanceFilter;
import picocli.CommandLine.Option;

/** The mutually exclusive options {@code --all} and {@code --alive}, which include unhealthy instances in a result. */
final class InstanceFilterOption {
    @Option(names = "--all", required = true, description = "Every instance, the lapsed included.")
    private boolean all;

    @Option(names = "--alive", required = true, description = "All but the lapsed, whatever their status.")
    private boolean alive;

    InstanceFilter value() {
        return all ? InstanceFilter.ALL : alive ? InstanceFilter.ALIVE : InstanceFilter.HEALTHY;
    }
}
