package io.serviceregistry.cli.command.cluster;

import io.serviceregistry.cli.command.common.CommandGroup;
import picocli.CommandLine.Command;

/** The {@code cluster} commands, which prepare, create and inspect any cluster, and run and disrupt one on this machine. */
@Command(name = "cluster", description = "Install and inspect a cluster, or run one locally.")
public final class ClusterCommand extends CommandGroup {}
