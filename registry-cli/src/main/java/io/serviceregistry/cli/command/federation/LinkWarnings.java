package io.serviceregistry.cli.command.federation;

import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.text.GrpcAddress;
import java.util.List;

/** Warns about the settings of a link that are valid but rarely intended. The warnings go to standard error, also in JSON mode. */
final class LinkWarnings {
    private LinkWarnings() {}

    static void ifLoopback(CliInvocationContext session, List<String> addresses) {
        List<String> loopback =
                addresses.stream().filter(LinkWarnings::isLoopback).toList();
        if (!loopback.isEmpty()) {
            session.terminal()
                    .notice("Warning: only a cluster on the same machine can reach the loopback addresses "
                            + String.join(", ", loopback) + ". Pass other addresses with --advertise.");
        }
    }

    /** Names the namespaces that a new list omits, because users may expect an option to add to the list. */
    static void ifDropped(CliInvocationContext session, String effect, List<String> before, List<String> after) {
        List<String> dropped =
                before.stream().filter(namespace -> !after.contains(namespace)).toList();
        if (!dropped.isEmpty()) {
            session.terminal().notice(TerminalEscaper.escape(effect + ": " + String.join(", ", dropped) + '.'));
        }
    }

    static boolean isLoopback(String address) {
        try {
            return GrpcAddress.parse(address).isLoopback();
        } catch (IllegalArgumentException e) {
            return false; // the importing cluster validates the address
        }
    }
}
