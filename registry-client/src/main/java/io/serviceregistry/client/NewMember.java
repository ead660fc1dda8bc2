package io.serviceregistry.client;

/**
 * A node to add to the cluster. It must already be running, with an empty data directory. All addresses are "host:port".
 *
 * @param nodeId the id of the node
 * @param grpcAddress the address for gRPC clients
 * @param peerAddress the address for requests from other nodes
 * @param raftAddress the address for Raft traffic
 * @param httpAddress the address for HTTP clients, or empty if the node serves no HTTP
 */
public record NewMember(
        String nodeId, String grpcAddress, String peerAddress, String raftAddress, String httpAddress) {}
