package io.serviceregistry.node.peer;

import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.membership.DiskReplacementClient;
import io.serviceregistry.node.membership.DiskReplacementHandler;
import io.serviceregistry.proto.peer.v1.ReplaceRequest;
import io.serviceregistry.proto.peer.v1.ReplaceResponse;
import io.serviceregistry.proto.peer.v1.ReplacementServiceGrpc;

/** Serves nodes that request their own replacement. With TLS, {@link SenderIdentityInterceptor} has verified the caller's node id. */
public final class DiskReplacementGrpcService extends ReplacementServiceGrpc.ReplacementServiceImplBase {
    private final String clusterId;
    private final DiskReplacementHandler handler;

    public DiskReplacementGrpcService(String clusterId, DiskReplacementHandler handler) {
        this.clusterId = clusterId;
        this.handler = handler;
    }

    @Override
    public void replace(ReplaceRequest request, StreamObserver<ReplaceResponse> observer) {
        if (PeerResponses.rejectIfOtherCluster(clusterId, request.getOrigin(), observer)) {
            return;
        }
        var unused = handler.handle(new DiskReplacementClient.Request(
                        request.getOrigin().getNodeId(), request.getIncarnation(), request.getConfirmed()))
                .thenAccept(response -> PeerResponses.send(observer, toSchema(response)));
    }

    private static ReplaceResponse toSchema(DiskReplacementClient.Response response) {
        ReplaceResponse.Builder builder = ReplaceResponse.newBuilder();
        if (response instanceof DiskReplacementClient.Redirect redirect) {
            builder.getRedirectBuilder()
                    .setLeaderId(redirect.leaderId())
                    .setPeerAddress(redirect.address().toString());
        } else if (response instanceof DiskReplacementClient.Pending pending) {
            builder.setPending(pending.reason());
        } else if (response instanceof DiskReplacementClient.Eligible) {
            builder.setEligible(true);
        } else {
            builder.setDone(true);
        }
        return builder.build();
    }
}
