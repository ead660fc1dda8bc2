package io.serviceregistry.node.peer;

import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.membership.ReplacementClient;
import io.serviceregistry.node.membership.ReplacementHandler;
import io.serviceregistry.proto.peer.v1.ReplaceRequest;
import io.serviceregistry.proto.peer.v1.ReplaceResponse;
import io.serviceregistry.proto.peer.v1.ReplacementServiceGrpc;

/** Serves nodes that request their own replacement. With TLS, {@link OriginInterceptor} has verified the caller's node id. */
public final class ReplacementGrpcService extends ReplacementServiceGrpc.ReplacementServiceImplBase {
    private final String clusterId;
    private final ReplacementHandler handler;

    public ReplacementGrpcService(String clusterId, ReplacementHandler handler) {
        this.clusterId = clusterId;
        this.handler = handler;
    }

    @Override
    public void replace(ReplaceRequest request, StreamObserver<ReplaceResponse> observer) {
        if (PeerResponses.rejectIfOtherCluster(clusterId, request.getOrigin(), observer)) {
            return;
        }
        var unused = handler.handle(new ReplacementClient.Request(
                        request.getOrigin().getNodeId(), request.getIncarnation(), request.getConfirmed()))
                .thenAccept(response -> PeerResponses.send(observer, toSchema(response)));
    }

    private static ReplaceResponse toSchema(ReplacementClient.Response response) {
        ReplaceResponse.Builder builder = ReplaceResponse.newBuilder();
        if (response instanceof ReplacementClient.Redirect redirect) {
            builder.getRedirectBuilder()
                    .setLeaderId(redirect.leaderId())
                    .setPeerAddress(redirect.address().toString());
        } else if (response instanceof ReplacementClient.Pending pending) {
            builder.setPending(pending.reason());
        } else if (response instanceof ReplacementClient.Eligible) {
            builder.setEligible(true);
        } else {
            builder.setDone(true);
        }
        return builder.build();
    }
}
