package io.serviceregistry.cli.local;

import io.serviceregistry.internal.ReplicaIdSyntax;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The id and listen addresses of one node of a local cluster. All addresses are on loopback.
 *
 * @param number the node's number, 1 to 5
 * @param portOffset the number added to every port, so that several clusters can run on one machine
 * @param isReplica whether the node is a read replica; replicas are numbered separately
 */
public record LocalNode(int number, int portOffset, boolean isReplica) {
    /** The address on which every local node listens. */
    public static final String HOST = "127.0.0.1";

    public LocalNode {
        if (number < 1 || number > LocalClusterSpec.MAX_NODES) {
            throw new IllegalArgumentException(
                    "number: " + number + " (expected: 1.." + LocalClusterSpec.MAX_NODES + ')');
        }
    }

    /** Describes a voter. */
    public LocalNode(int number, int portOffset) {
        this(number, portOffset, false);
    }

    /** Returns the node id: n1 to n5, or r1 to r5 for a replica. */
    public String id() {
        return (isReplica ? "r" : "n") + number;
    }

    /** Returns the id under which the node appears in a status. */
    public String reportedId() {
        return isReplica ? ReplicaIdSyntax.PREFIX + id() : id();
    }

    public String grpcAddress() {
        return address(7400);
    }

    public String httpAddress() {
        return address(7500);
    }

    /** Returns the address for node-to-node calls. */
    public String peerAddress() {
        return address(7700);
    }

    public String raftAddress() {
        return address(7600);
    }

    /** Returns the node's listen ports, keyed by their display name. */
    public Map<String, Integer> ports() {
        Map<String, Integer> ports = new LinkedHashMap<>();
        ports.put("gRPC", port(7400));
        ports.put("HTTP", port(7500));
        if (!isReplica) {
            ports.put("node to node", port(7700));
            ports.put("Raft", port(7600));
        }
        return ports;
    }

    /** Returns the distance of the node's ports from the base ports. It is at most 10, so clusters can be ten ports apart. */
    int portIndex() {
        return isReplica ? LocalClusterSpec.MAX_NODES + number : number;
    }

    private String address(int base) {
        return HOST + ':' + port(base);
    }

    private int port(int base) {
        return base + portOffset + portIndex();
    }
}
