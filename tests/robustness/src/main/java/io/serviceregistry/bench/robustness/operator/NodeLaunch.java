package io.serviceregistry.bench.robustness.operator;

import java.util.List;
import java.util.stream.Stream;

/**
 * The configuration with which a machine starts its node, and what the scenario expects of that node.
 *
 * @param nodeId the node id, which is the name of the machine unless the node is a clone
 * @param listed the nodes in {@code cluster.members}; the node itself is always listed
 */
record NodeLaunch(
        String nodeId, List<String> listed, Expectation expectation, boolean autoReplace, boolean allowBootstrap) {
    enum Expectation {
        /** The node must keep running. */
        MEMBER,
        /** The node may serve, wait or exit. Its responses must be correct. */
        OPTIONAL,
        /** The node may wait or exit, but must never become ready. */
        REJECTED,
        /** The node may serve the data of another bootstrap, so the workload does not use it. */
        OTHER_CLUSTER
    }

    NodeLaunch {
        listed = Stream.concat(listed.stream(), Stream.of(nodeId))
                .distinct()
                .sorted()
                .toList();
    }

    NodeLaunch expecting(Expectation expected) {
        return new NodeLaunch(nodeId, listed, expected, autoReplace, allowBootstrap);
    }

    NodeLaunch listing(List<String> nodes) {
        return new NodeLaunch(nodeId, nodes, expectation, autoReplace, allowBootstrap);
    }

    NodeLaunch withAutoReplace(boolean enabled) {
        return new NodeLaunch(nodeId, listed, expectation, enabled, allowBootstrap);
    }

    NodeLaunch withoutBootstrap() {
        return new NodeLaunch(nodeId, listed, expectation, autoReplace, false);
    }

    String yaml() {
        return "membership:\n  auto-replace: " + autoReplace + "\n  allow-bootstrap: " + allowBootstrap + '\n';
    }
}
