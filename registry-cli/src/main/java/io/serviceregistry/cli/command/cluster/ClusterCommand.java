package io.serviceregistry.cli.command.cluster;

import io.serviceregistry.cli.command.common.CommandGroup;
import picocli.CommandLine.Command;

/** The {@code cluster} commands, which run, inspect and disrupt a cluster of node processes on this machine. */
@Command(name = "cluster", description = "Run and inspect a local cluster, and simulate node failures.")
public final class ClusterCommand extends CommandGroup {}
