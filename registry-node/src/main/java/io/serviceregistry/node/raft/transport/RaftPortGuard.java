package io.serviceregistry.node.raft.transport;

import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Restricts the Raft port to Ratis' server-to-server service, and rejects all other calls. By default Ratis also accepts writes and admin
 * requests on that port from any client, including requests to change or remove the group.
 */
public final class RaftPortGuard implements ServerInterceptor {
    private static final String RAFT_SERVICE = "ratis.grpc.RaftServerProtocolService";

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (RAFT_SERVICE.equals(call.getMethodDescriptor().getServiceName())) {
            return next.startCall(call, headers);
        }
        call.close(
                Status.PERMISSION_DENIED.withDescription("this port is for the nodes of the cluster only"),
                new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
