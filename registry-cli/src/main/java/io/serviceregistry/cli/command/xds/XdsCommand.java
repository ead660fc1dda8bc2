package io.serviceregistry.cli.command.xds;

import io.serviceregistry.cli.command.common.CommandGroup;
import picocli.CommandLine.Command;

/** The {@code xds} command group. */
@Command(
        name = "xds",
        description = {
            "Connect gRPC clients and Envoy through xDS.",
            "The nodes need xds.enabled, which 'cluster up --all-apis' sets for a local cluster."
        })
public final class XdsCommand extends CommandGroup {}
