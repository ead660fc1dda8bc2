package io.serviceregistry.node.peer;

import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.membership.DiskReplacementClient;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.proto.peer.v1.Origin;
import io.serviceregistry.proto.peer.v1.ReplaceRequest;
import io.serviceregistry.proto.peer.v1.ReplaceResponse;
import io.serviceregistry.proto.peer.v1.ReplacementServiceGrpc;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Requests this node's replacement over gRPC. Calls are rare, so each has its own connection. Thread-safe, never blocks. */
public record DiskReplacementGrpcClient(String clusterId, NodeTls tls, Clock clock) implements DiskReplacementClient {
    /** Timeout of a replacement request. The leader continues a replacement that takes longer. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @Override
    public CompletableFuture<Response> request(String nodeId, HostPort address, Request request) {
        ReplaceRequest message = ReplaceRequest.newBuilder()
                .setOrigin(Origin.newBuilder().setClusterId(clusterId).setNodeId(request.nodeId()))
                .setIncarnation(request.incarnation())
                .setConfirmed(request.confirmed())
                .build();
        PeerChannel link = new PeerChannel(nodeId, address, tls, clock);
        return link.call(ReplacementServiceGrpc.getReplaceMethod(), message, TIMEOUT)
                .whenComplete((response, failure) -> link.close())
                .thenApply(DiskReplacementGrpcClient::fromSchema);
    }

    private static Response fromSchema(ReplaceResponse response) {
        return switch (response.getResultCase()) {
            case REDIRECT ->
                new Redirect(
                        response.getRedirect().getLeaderId(),
                        HostPort.parse("peer_address", response.getRedirect().getPeerAddress()));
            case ELIGIBLE -> new Eligible();
            case DONE -> new Done();
            case PENDING, RESULT_NOT_SET -> new Pending(response.getPending());
        };
    }
}
