package io.serviceregistry.cli.local;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The size, ports and security settings of a local cluster. The size is fixed once the cluster exists, because every node stores the member
 * list. The ports change only if all nodes are moved together.
 *
 * @param nodeCount 3 or 5
 * @param portOffset the number added to every port
 * @param clusterId the cluster id, also fixed
 * @param tls whether the nodes require TLS; can change while all nodes are stopped
 * @param secure whether access control is enforced; cannot be turned off, because it is recorded in the replicated state
 * @param allApis whether the nodes serve every {@link OptionalNodeApi}; can change while all nodes are stopped
 * @param replicaCount the number of read replicas, 0 to 5; can change at any time
 */
public record LocalClusterSpec(
        int nodeCount,
        int portOffset,
        String clusterId,
        boolean tls,
        boolean secure,
        boolean allApis,
        int replicaCount) {
    /** The cluster id of a local cluster that was not restored from a backup. */
    public static final String DEFAULT_CLUSTER_ID = "local";

    static final int MAX_NODES = 5;
    private static final int MAX_PORT_OFFSET = 57_000; // keeps every port below 65,536

    /** Describes a new, empty cluster with the default cluster id. */
    public LocalClusterSpec(int nodeCount, int portOffset) {
        this(nodeCount, portOffset, DEFAULT_CLUSTER_ID, false, false, false, 0);
    }

    public LocalClusterSpec {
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
        if (replicaCount < 0 || replicaCount > MAX_NODES) {
            throw new IllegalArgumentException("replicas: " + replicaCount + " (expected: 0.." + MAX_NODES + ')');
        }
        LocalNode last = replicaCount == 0
                ? new LocalNode(nodeCount, portOffset)
                : new LocalNode(replicaCount, portOffset, true);
        int excess = OptionalNodeApi.EUREKA.port(last) - OptionalNodeApi.MAX_PORT;
        if (allApis && excess > 0) {
            throw new IllegalArgumentException(
                    "port offset: " + portOffset + " (expected with --all-apis: 0.." + (portOffset - excess) + ')');
        }
    }

    public LocalClusterSpec withClusterId(String otherId) {
        return new LocalClusterSpec(nodeCount, portOffset, otherId, tls, secure, allApis, replicaCount);
    }

    public LocalClusterSpec withPortOffset(int otherPortOffset) {
        return new LocalClusterSpec(nodeCount, otherPortOffset, clusterId, tls, secure, allApis, replicaCount);
    }

    /** Returns a copy with TLS required and access control enforced. */
    public LocalClusterSpec secured() {
        return new LocalClusterSpec(nodeCount, portOffset, clusterId, true, true, allApis, replicaCount);
    }

    public LocalClusterSpec withAllApis(boolean enabled) {
        return new LocalClusterSpec(nodeCount, portOffset, clusterId, tls, secure, enabled, replicaCount);
    }

    public LocalClusterSpec withReplicas(int count) {
        return new LocalClusterSpec(nodeCount, portOffset, clusterId, tls, secure, allApis, count);
    }

    /** Returns the voters, sorted by id. */
    public List<LocalNode> nodes() {
        return IntStream.rangeClosed(1, nodeCount)
                .mapToObj(number -> new LocalNode(number, portOffset))
                .toList();
    }

    /** Returns the read replicas, sorted by id. */
    public List<LocalNode> replicas() {
        return IntStream.rangeClosed(1, replicaCount)
                .mapToObj(number -> new LocalNode(number, portOffset, true))
                .toList();
    }

    /** Returns the voters, and then the replicas. */
    public List<LocalNode> allNodes() {
        return Stream.concat(nodes().stream(), replicas().stream()).toList();
    }

    public List<String> allGrpcAddresses() {
        return allNodes().stream().map(LocalNode::grpcAddress).toList();
    }

    /** Returns the gRPC addresses of the voters, sorted by node id. */
    public List<String> grpcAddresses() {
        return nodes().stream().map(LocalNode::grpcAddress).toList();
    }

    public Optional<LocalNode> findNode(String id) {
        return allNodes().stream()
                .filter(node -> node.id().equals(id) || node.reportedId().equals(id))
                .findFirst();
    }
}
