package io.serviceregistry.client;

import org.jspecify.annotations.Nullable;

/**
 * A member node of the registry cluster. All addresses are "host:port".
 *
 * @param nodeId the id of the node
 * @param grpcAddress the address for gRPC clients, or empty if a read replica has listed the members
 * @param peerAddress the address for requests from other nodes
 * @param raftAddress the address for Raft traffic
 * @param httpAddress the address for HTTP clients, or empty if the node serves no HTTP
 * @param voter true if the node is a voting member
 * @param status the status that the node reported, or null if it did not respond within a second
 */
public record Member(
        String nodeId,
        String grpcAddress,
        String peerAddress,
        String raftAddress,
        String httpAddress,
        boolean voter,
        @Nullable NodeStatus status) {}
