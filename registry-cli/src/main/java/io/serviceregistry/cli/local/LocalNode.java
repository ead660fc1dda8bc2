package io.serviceregistry.cli.local;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The id and listen addresses of one node of a local cluster. All addresses are on loopback.
 *
 * @param number the node's number, 1 to 5
 * @param portOffset the number added to every port, so that several clusters can run on one machine
 */
public record LocalNode(int number, int portOffset) {
    /** The address on which every local node listens. */
    public static final String HOST = "127.0.0.1";

    public LocalNode {
        if (number < 1 || number > LocalClusterSpec.MAX_NODES) {
            throw new IllegalArgumentException(
                    "number: " + number + " (expected: 1.." + LocalClusterSpec.MAX_NODES + ')');
        }
    }

    /** Returns the node id, n1 to n5. */
    public String id() {
        return "n" + number;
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
        ports.put("node to node", port(7700));
        ports.put("Raft", port(7600));
        return ports;
    }

    private String address(int base) {
        return HOST + ':' + port(base);
    }

    private int port(int base) {
        return base + portOffset + number;
    }
}
