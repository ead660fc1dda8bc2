package io.serviceregistry.cli.command.federation;

import io.serviceregistry.cli.command.common.CommandGroup;
import picocli.CommandLine.Command;

/** The {@code federation} command group. */
@Command(
        name = "federation",
        description = {
            "Link this cluster to the clusters of other datacenters.",
            "Run 'invite' against the cluster that exports its services, and 'connect' against the cluster that"
                    + " mirrors them. A link has one direction."
        })
public final class FederationCliCommand extends CommandGroup {}
