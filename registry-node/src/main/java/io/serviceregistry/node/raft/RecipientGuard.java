package io.serviceregistry.node.raft;

import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Rejects Raft messages that are addressed to another member. Ratis 3.3.0 checks only the sender. If a stale or wrong address led to this
 * node, it would accept the entries, and its acknowledgement would count for the intended member. In a cluster of five, a leader and one
 * follower reached under two ids could then commit a write that is on only two disks.
 */
final class RecipientGuard extends EnvelopeGuard {
    private final String nodeId;

    RecipientGuard(String nodeId) {
        this.nodeId = nodeId;
    }

    @Override
    Optional<Status> findRefusal(RaftRpcRequestProto envelope, Attributes connection) {
        return Optional.of(envelope.getReplyId().toStringUtf8())
                .filter(recipient -> !recipient.equals(nodeId))
                .map(other -> Status.FAILED_PRECONDITION.withDescription(
                        "this is " + nodeId + ", the message is for " + other));
    }
}
