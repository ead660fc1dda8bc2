package io.serviceregistry.node.raft;

import io.serviceregistry.node.tls.Tls;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** Rejects a Raft message whose sender id does not match the TLS certificate of its connection. */
final class SenderGuard extends EnvelopeGuard {
    private final Tls tls;

    SenderGuard(Tls tls) {
        this.tls = tls;
    }

    @Override
    Optional<Status> findRefusal(RaftRpcRequestProto envelope, Attributes connection) {
        return tls.findForgery(
                        connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION),
                        envelope.getRequestorId().toStringUtf8())
                .map(Status.PERMISSION_DENIED::withDescription);
    }
}
