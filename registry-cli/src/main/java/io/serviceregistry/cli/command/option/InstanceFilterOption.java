package io.serviceregistry.cli.command.option;

import io.serviceregistry.client.InstanceFilter;
import picocli.CommandLine.Option;

/** The mutually exclusive options {@code --all} and {@code --alive}, which include unhealthy instances in a result. */
public final class InstanceFilterOption {
    @Option(names = "--all", required = true, description = "Include all instances, even expired (LAPSED) ones.")
    private boolean all;

    @Option(names = "--alive", required = true, description = "Include instances in any status except LAPSED.")
    private boolean alive;

    public InstanceFilter value() {
        return all ? InstanceFilter.ALL : alive ? InstanceFilter.ALIVE : InstanceFilter.HEALTHY;
    }
}
