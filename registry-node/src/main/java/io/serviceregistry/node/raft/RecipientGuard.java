package io.serviceregistry.node.raft;

import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Refuses what is meant for another member. Ratis 3.3.0 asks who sends, never for whom: entries that an outdated or mistaken
 * address brings to the wrong node would be taken, and their acknowledgement would count for the member that was meant. Of five
 * members a leader and one follower, reached as two, could so make a majority, with the write on two disks.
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
