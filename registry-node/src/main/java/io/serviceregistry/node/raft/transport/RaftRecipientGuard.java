package io.serviceregistry.node.raft.transport;

import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Rejects Raft messages that are addressed to another member. Ratis 3.3.1 checks only the sender. If a stale or wrong address led to this
 * node, it would accept the entries, and its acknowledgement would count for the intended member. In a cluster of five, a leader and one
 * follower reached under two ids could then commit a write that is on only two disks.
 */
public final class RaftRecipientGuard extends RaftHeaderGuard {
    private final String nodeId;

    public RaftRecipientGuard(String nodeId) {
        this.nodeId = nodeId;
    }

    @Override
    Optional<Status> findRejection(RaftRpcRequestProto header, Attributes connection) {
        return Optional.of(header.getReplyId().toStringUtf8())
                .filter(recipient -> !recipient.equals(nodeId))
                .map(other -> Status.FAILED_PRECONDITION.withDescription(
                        "this is " + nodeId + ", the message is for " + other));
    }
}
