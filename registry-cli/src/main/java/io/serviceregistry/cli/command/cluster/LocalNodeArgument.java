package io.serviceregistry.cli.command.cluster;

import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.local.LocalCluster;
import io.serviceregistry.cli.local.LocalNode;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Parameters;

/** The command-line argument that selects a node of the local cluster, by id or as {@code leader}. */
final class LocalNodeArgument {
    private static final String LEADER = "leader";

    @Parameters(
            index = "0",
            paramLabel = "NODE",
            completionCandidates = Candidates.class,
            description = "Node id (n1 to n5, or r1 to r5 for a replica), or 'leader' for the current leader.")
    private String node = "";

    LocalNode of(CliInvocationContext session, LocalCluster cluster) {
        String id = node.equals(LEADER) ? leader(session, cluster) : node;
        return cluster.spec()
                .findNode(id)
                .orElseThrow(() -> new CliException(
                        CliExitCode.NOT_FOUND,
                        "NO_SUCH_NODE",
                        "no node " + id + " in the local cluster (expected: n1 to n"
                                + cluster.spec().nodeCount()
                                + cluster.spec().replicas().stream()
                                        .map(replica -> ", " + replica.id())
                                        .collect(Collectors.joining())
                                + ", or leader)"));
    }

    /** The values that shell completion offers. */
    private static final class Candidates extends ArrayList<String> {
        Candidates() {
            super(List.of("leader", "n1", "n2", "n3", "n4", "n5", "r1", "r2", "r3", "r4", "r5"));
        }
    }

    private static String leader(CliInvocationContext session, LocalCluster cluster) {
        try (ClusterInspector inspection = ClusterInspector.of(session, cluster)) {
            return inspection
                    .poll()
                    .leader()
                    .orElseThrow(() ->
                            new CliException(CliExitCode.UNAVAILABLE, "NO_LEADER", "the local cluster has no leader"));
        }
    }
}
