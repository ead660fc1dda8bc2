package io.serviceregistry.node.raft.transport;

import io.serviceregistry.node.config.cluster.ReplicaId;
import io.serviceregistry.node.identity.VoterId;
import io.serviceregistry.node.net.tls.NodeTls;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** Rejects a Raft message whose sender id does not match the TLS certificate of its connection. */
final class RaftSenderGuard extends RaftHeaderGuard {
    private final NodeTls tls;

    RaftSenderGuard(NodeTls tls) {
        this.tls = tls;
    }

    @Override
    Optional<Status> findRejection(RaftRpcRequestProto header, Attributes connection) {
        String sender = VoterId.nodeIdOf(header.getRequestorId().toStringUtf8());
        if (ReplicaId.matches(sender)) {
            return Optional.of(Status.PERMISSION_DENIED.withDescription("a replica takes no part in Raft"));
        }
        return tls.findSenderMismatch(connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION), sender)
                .map(Status.PERMISSION_DENIED::withDescription);
    }
}
