package io.serviceregistry.cli.command.option;

import io.serviceregistry.client.InstanceFilter;
import picocli.CommandLine.Option;

/** The mutually exclusive options {@code --all}, {@code --alive} and {@code --passing}, which select instances by their status. */
public final class InstanceFilterOption {
    @Option(names = "--all", required = true, description = "Include all instances, even expired (LAPSED) ones.")
    private boolean all;

    @Option(names = "--alive", required = true, description = "Include instances in any status except LAPSED.")
    private boolean alive;

    @Option(
            names = "--passing",
            required = true,
            description = "Include only instances that are UP: none with a warning, and none whose lease has expired.")
    private boolean passing;

    public InstanceFilter value() {
        if (passing) {
            return InstanceFilter.PASSING;
        }
        return all ? InstanceFilter.ALL : alive ? InstanceFilter.ALIVE : InstanceFilter.HEALTHY;
    }
}
