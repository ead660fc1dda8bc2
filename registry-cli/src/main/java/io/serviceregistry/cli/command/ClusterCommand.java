package io.serviceregistry.cli.command;

import picocli.CommandLine.Command;

/** The {@code cluster} commands, which run, inspect and disrupt a cluster of node processes on this machine. */
@Command(
        name = "cluster",
        description = "Run a cluster of real node processes on this machine, look at it, and hurt it.")
final class ClusterCommand extends CommandGroup {}
