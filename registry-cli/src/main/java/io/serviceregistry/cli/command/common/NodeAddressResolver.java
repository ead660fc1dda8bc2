package io.serviceregistry.cli.command.common;

import io.serviceregistry.cli.local.LocalCluster;
import io.serviceregistry.cli.local.LocalNodeProcess;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import java.util.List;
import java.util.Optional;

/** Selects the nodes to connect to: from {@code --address}, otherwise from {@code REGISTRY_ADDRESSES}, otherwise the local cluster. */
final class NodeAddressResolver {
    private static final String VARIABLE = "REGISTRY_ADDRESSES";

    private final ProcessContext context;
    private final CliInvocationContext session;

    NodeAddressResolver(ProcessContext context, CliInvocationContext session) {
        this.context = context;
        this.session = session;
    }

    /** Returns the addresses for a single call. Stopped nodes of a local cluster are omitted, so no attempt is wasted on them. */
    List<String> running() {
        return findExplicit().orElseGet(() -> {
            LocalCluster cluster = localCluster();
            List<String> running = cluster.processes().stream()
                    .filter(process -> process.state() == LocalNodeProcess.State.RUNNING)
                    .map(process -> process.node().grpcAddress())
                    .toList();
            if (running.isEmpty()) {
                throw new CliException(
                        CliExitCode.UNAVAILABLE,
                        "LOCAL_CLUSTER_STOPPED",
                        "no node of the local cluster in " + cluster.root() + " is running: start it with '"
                                + session.suggest("cluster up") + "'");
            }
            return running;
        });
    }

    /** Returns the addresses for a long-lived client. Stopped nodes of a local cluster are included, because they may come back. */
    List<String> all() {
        return findExplicit().orElseGet(() -> localCluster().spec().grpcAddresses());
    }

    Optional<List<String>> findExplicit() {
        List<String> option = session.options().addresses();
        return Optional.of(option)
                .filter(given -> !given.isEmpty())
                .or(() -> context.variable(VARIABLE).map(value -> List.of(value.split(","))))
                .map(named -> named.stream()
                        .map(String::strip)
                        .filter(address -> !address.isEmpty())
                        .toList());
    }

    private LocalCluster localCluster() {
        return session.findLocalCluster()
                .orElseThrow(() -> new CliException(
                        CliExitCode.USAGE,
                        "NO_ADDRESS",
                        "no registry address: pass --address HOST:PORT, set " + VARIABLE
                                + ", or start a local cluster with '" + session.suggest("cluster up") + "'"));
    }
}
