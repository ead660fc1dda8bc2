package io.serviceregistry.cli.command;

import io.serviceregistry.cli.local.LocalCluster;
import io.serviceregistry.cli.local.LocalNode;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.ExitCode;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Parameters;

/** The command-line argument that selects a node of the local cluster, by id or as {@code leader}. */
final class LocalNodeArgument {
    private static final String LEADER = "leader";

    @Parameters(
            index = "0",
            paramLabel = "NODE",
            completionCandidates = Names.class,
            description = "Node id (n1 to n5), or 'leader' for the current leader.")
    private String node = "";

    LocalNode of(Session session, LocalCluster cluster) {
        String id = node.equals(LEADER) ? leader(session, cluster) : node;
        return cluster.plan()
                .findNode(id)
                .orElseThrow(() -> new CliException(
                        ExitCode.NOT_FOUND,
                        "NO_SUCH_NODE",
                        "no node " + id + " in the local cluster (expected: n1 to n"
                                + cluster.plan().nodeCount() + ", or leader)"));
    }

    /** The values that shell completion offers. */
    private static final class Names extends ArrayList<String> {
        Names() {
            super(List.of("leader", "n1", "n2", "n3", "n4", "n5"));
        }
    }

    private static String leader(Session session, LocalCluster cluster) {
        try (ClusterInspection inspection = ClusterInspection.of(session, cluster)) {
            return inspection
                    .look()
                    .leader()
                    .orElseThrow(() ->
                            new CliException(ExitCode.UNAVAILABLE, "NO_LEADER", "the local cluster has no leader"));
        }
    }
}
