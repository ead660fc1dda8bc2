package io.serviceregistry.cli.local;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * How many nodes the local cluster has and where they listen. How many is fixed once the cluster exists: its
 * nodes know each other. Where they listen changes with a move of all.
 *
 * @param nodeCount 3 or 5
 * @param portOffset added to every port
 * @param clusterId of which cluster the nodes are; fixed as well
 * @param tls whether the nodes require TLS; changes while all are stopped
 * @param secure whether callers need rights too; never taken back, as the data says so from then on
 * @param allApis whether the nodes serve every {@link LocalApi}; changes while all are stopped
 */
public record ClusterPlan(
        int nodeCount, int portOffset, String clusterId, boolean tls, boolean secure, boolean allApis) {
    /** Of a cluster that began with an empty registry. */
    public static final String LOCAL = "local";

    static final int MAX_NODES = 5;
    private static final int MAX_PORT_OFFSET = 57_000; // keeps every port below 65,536

    /** Of a cluster that begins with an empty registry. */
    public ClusterPlan(int nodeCount, int portOffset) {
        this(nodeCount, portOffset, LOCAL);
    }

    /** Of a cluster that speaks plaintext. */
    public ClusterPlan(int nodeCount, int portOffset, String clusterId) {
        this(nodeCount, portOffset, clusterId, false);
    }

    /** Of a cluster that is open. */
    public ClusterPlan(int nodeCount, int portOffset, String clusterId, boolean tls) {
        this(nodeCount, portOffset, clusterId, tls, false, false);
    }

    public ClusterPlan {
        if (secure && !tls) {
            throw new IllegalArgumentException("a secure cluster requires TLS, until 'cluster down --delete-data'");
        }
        if (nodeCount != 3 && nodeCount != 5) {
            throw new IllegalArgumentException("nodes: " + nodeCount + " (expected: 3 or 5)");
        }
        if (portOffset < 0 || portOffset > MAX_PORT_OFFSET) {
            throw new IllegalArgumentException(
                    "port offset: " + portOffset + " (expected: 0.." + MAX_PORT_OFFSET + ')');
        }
        int excess = LocalApi.EUREKA.port(new LocalNode(nodeCount, portOffset)) - LocalApi.MAX_PORT;
        if (allApis && excess > 0) {
            throw new IllegalArgumentException(
                    "port offset: " + portOffset + " (expected with --all-apis: 0.." + (portOffset - excess) + ')');
        }
    }

    /** The same cluster at other ports. */
    public ClusterPlan elsewhere(int otherPortOffset) {
        return new ClusterPlan(nodeCount, otherPortOffset, clusterId, tls, secure, allApis);
    }

    /** The same cluster with or without TLS. */
    public ClusterPlan withTls(boolean required) {
        return new ClusterPlan(nodeCount, portOffset, clusterId, required, secure, allApis);
    }

    /** The same cluster with TLS and rights. */
    public ClusterPlan secured() {
        return new ClusterPlan(nodeCount, portOffset, clusterId, true, true, allApis);
    }

    /** Returns the same cluster with or without the optional APIs. */
    public ClusterPlan withAllApis(boolean enabled) {
        return new ClusterPlan(nodeCount, portOffset, clusterId, tls, secure, enabled);
    }

    /** The nodes in the order of their ids. */
    public List<LocalNode> nodes() {
        return IntStream.rangeClosed(1, nodeCount)
                .mapToObj(number -> new LocalNode(number, portOffset))
                .toList();
    }

    /** The node of that id. */
    public Optional<LocalNode> findNode(String id) {
        return nodes().stream().filter(node -> node.id().equals(id)).findFirst();
    }
}
