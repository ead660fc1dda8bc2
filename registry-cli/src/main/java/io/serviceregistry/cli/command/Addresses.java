package io.serviceregistry.cli.command;

import io.serviceregistry.cli.local.ClusterPlan;
import io.serviceregistry.cli.local.LocalCluster;
import io.serviceregistry.cli.local.LocalNode;
import io.serviceregistry.cli.local.NodeProcess;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.ExitCode;
import java.util.List;
import java.util.Optional;

/** Selects the nodes to connect to: from {@code --address}, otherwise from {@code REGISTRY_ADDRESSES}, otherwise the local cluster. */
final class Addresses {
    private static final String VARIABLE = "REGISTRY_ADDRESSES";

    private final Surroundings surroundings;
    private final Session session;

    Addresses(Surroundings surroundings, Session session) {
        this.surroundings = surroundings;
        this.session = session;
    }

    /** Returns the addresses for a single call. Stopped nodes of a local cluster are omitted, so no attempt is wasted on them. */
    List<String> forOneCall() {
        return findNamed().orElseGet(() -> {
            LocalCluster cluster = localCluster();
            List<String> running = cluster.processes().stream()
                    .filter(process -> process.state() == NodeProcess.State.RUNNING)
                    .map(process -> process.node().grpcAddress())
                    .toList();
            if (running.isEmpty()) {
                throw new CliException(
                        ExitCode.UNAVAILABLE,
                        "LOCAL_CLUSTER_STOPPED",
                        "no node of the local cluster in " + cluster.root() + " is running: start it with '"
                                + session.hint("cluster up") + "'");
            }
            return running;
        });
    }

    /** Returns the addresses for a long-lived client. Stopped nodes of a local cluster are included, because they may come back. */
    List<String> forLong() {
        return findNamed().orElseGet(() -> {
            ClusterPlan plan = localCluster().plan();
            return plan.nodes().stream().map(LocalNode::grpcAddress).toList();
        });
    }

    /** Returns the addresses from {@code --address} or {@code REGISTRY_ADDRESSES}, or empty if neither is set. */
    Optional<List<String>> findNamed() {
        List<String> option = session.options().addresses();
        return Optional.of(option)
                .filter(given -> !given.isEmpty())
                .or(() -> surroundings.variable(VARIABLE).map(value -> List.of(value.split(","))))
                .map(named -> named.stream()
                        .map(String::strip)
                        .filter(address -> !address.isEmpty())
                        .toList());
    }

    private LocalCluster localCluster() {
        return session.findLocalCluster()
                .orElseThrow(() -> new CliException(
                        ExitCode.USAGE,
                        "NO_ADDRESS",
                        "no registry address: pass --address HOST:PORT, set " + VARIABLE
                                + ", or start a local cluster with '" + session.hint("cluster up") + "'"));
    }
}
