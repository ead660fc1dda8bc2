package io.serviceregistry.node.raft.transport;

import io.serviceregistry.node.identity.IdentityCheck;
import io.serviceregistry.node.identity.VoterId;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Adds this node's identity to its Raft requests, and rejects requests with a conflicting one before Ratis reads their term.
 *
 * <p>Ratis cannot add gRPC metadata to its calls, and its streams outlast an identity. The identity is therefore an extra Protobuf field of
 * each request's header, which Ratis and earlier releases ignore.
 */
public final class RaftIdentityGuard extends RaftHeaderGuard {
    private static final int FIELD_NUMBER = 2000; // Ratis 3.3.1 uses 1 to 15

    private final ByteString voterId;
    private final IdentityCheck identity;

    public RaftIdentityGuard(String voterId, IdentityCheck identity) {
        this.voterId = ByteString.copyFromUtf8(voterId);
        this.identity = identity;
    }

    /** Returns the header of an outgoing request with this node's identity. */
    public RaftRpcRequestProto identify(RaftRpcRequestProto header) {
        String text = identity.headerFor(VoterId.nodeIdOf(header.getReplyId().toStringUtf8()));
        var field = UnknownFieldSet.Field.newBuilder().addLengthDelimited(ByteString.copyFromUtf8(text));
        return header.toBuilder()
                .setUnknownFields(UnknownFieldSet.newBuilder()
                        .addField(FIELD_NUMBER, field.build())
                        .build())
                .build();
    }

    /** Returns why this node must neither send nor grant a vote request, or empty if it may. */
    public Optional<String> findMissingCommit(RequestVoteRequestProto vote) {
        return identity.findMissingCommit(
                vote.getCandidateLastEntry().getTerm(),
                vote.getCandidateLastEntry().getIndex());
    }

    @Override
    Optional<Status> findBodyRejection(Object message) {
        Optional<String> reason = Optional.empty();
        if (message instanceof RequestVoteRequestProto vote) {
            reason = findMissingCommit(vote);
        } else if (message instanceof AppendEntriesRequestProto append) {
            reason = identity.findMissingCommit(append.getLeaderTerm(), Long.MAX_VALUE);
        } else if (message instanceof InstallSnapshotRequestProto snapshot) {
            reason = identity.findMissingCommit(snapshot.getLeaderTerm(), Long.MAX_VALUE);
        }
        return reason.map(Status.FAILED_PRECONDITION::withDescription);
    }

    @Override
    Optional<Status> findRejection(RaftRpcRequestProto header, Attributes connection) {
        if (!header.getReplyId().equals(voterId)) {
            return Optional.empty(); // RaftRecipientGuard runs next, and names the cause
        }
        List<ByteString> values =
                header.getUnknownFields().getField(FIELD_NUMBER).getLengthDelimitedList();
        return identity.findRaftRejection(
                        VoterId.nodeIdOf(header.getRequestorId().toStringUtf8()),
                        values.isEmpty() ? "" : values.get(0).toStringUtf8())
                .map(Status.FAILED_PRECONDITION::withDescription);
    }
}
