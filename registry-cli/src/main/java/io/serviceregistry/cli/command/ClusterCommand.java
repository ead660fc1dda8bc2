package io.serviceregistry.cli.command;

import picocli.CommandLine.Command;

/** The {@code cluster} commands, which run, inspect and disrupt a cluster of node processes on this machine. */
@Command(name = "cluster", description = "Run and inspect a local cluster, and simulate node failures.")
final class ClusterCommand extends CommandGroup {}
