package io.serviceregistry.testkit;

import java.nio.file.Path;
import java.util.List;

/**
 * An entry of the member list in a node's configuration, or the addresses of a read replica.
 *
 * @param host the host on which the node listens
 * @param clientHost the host that the node advertises to gRPC clients
 * @param httpPort 0 if the node does not serve HTTP
 */
public record MemberAddresses(
        String id, String host, String clientHost, int grpcPort, int peerPort, int raftPort, int httpPort) {
    /** Returns a member without HTTP, on the given gRPC, peer and Raft ports. */
    public static MemberAddresses of(String id, String host, List<Integer> ports) {
        return new MemberAddresses(id, host, host, ports.get(0), ports.get(1), ports.get(2), 0);
    }

    /** Returns a read replica on the given gRPC and HTTP ports. */
    public static MemberAddresses ofReplica(String id, String host, List<Integer> ports) {
        return new MemberAddresses(id, host, host, ports.get(0), 0, 0, ports.get(1));
    }

    public boolean isReplica() {
        return raftPort == 0;
    }

    public MemberAddresses withId(String newId) {
        return new MemberAddresses(newId, host, clientHost, grpcPort, peerPort, raftPort, httpPort);
    }

    MemberAddresses withHttpPort(int port) {
        return new MemberAddresses(id, host, clientHost, grpcPort, peerPort, raftPort, port);
    }

    MemberAddresses withClientHost(String advertised) {
        return new MemberAddresses(id, host, advertised, grpcPort, peerPort, raftPort, httpPort);
    }

    /** Returns the gRPC address on which the node listens, which may differ from the advertised one. */
    public String grpc() {
        return host + ':' + grpcPort;
    }

    public String peer() {
        return host + ':' + peerPort;
    }

    public String raft() {
        return host + ':' + raftPort;
    }

    public String http() {
        return host + ':' + httpPort;
    }

    /** Returns the {@code cluster} and {@code node} sections of this member's configuration, in that order. */
    public String yaml(String clusterId, List<MemberAddresses> members, Path dataDirectory) {
        StringBuilder yaml = new StringBuilder("cluster:\n  id: %s\n  members:\n".formatted(clusterId));
        members.forEach(member -> yaml.append(member.listEntry()));
        yaml.append("node:\n  id: %s\n  data-dir: \"%s\"\n".formatted(id, dataDirectory));
        if (isReplica()) {
            yaml.append("  role: replica\n  grpc-address: \"%s\"\n  http-address: \"%s\"\n".formatted(grpc(), http()));
        }
        return yaml + (clientHost.equals(host) ? "" : "  bind-host: \"%s\"\n".formatted(host));
    }

    private String listEntry() {
        String http = httpPort == 0 ? "" : ", http: \"%s\"".formatted(http());
        return "    - {id: %s, grpc: \"%s\", peer: \"%s\", raft: \"%s\"%s}\n"
                .formatted(id, clientHost + ':' + grpcPort, peer(), raft(), http);
    }
}
