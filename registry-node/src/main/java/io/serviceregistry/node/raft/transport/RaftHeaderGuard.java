package io.serviceregistry.node.raft.transport;

import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** Base class of interceptors that check the sender or recipient of each Raft message, and close the call at the first rejected one. */
abstract class RaftHeaderGuard implements ServerInterceptor {
    /** Returns the status with which to reject a message on this connection, or empty to accept it. */
    abstract Optional<Status> findRejection(RaftRpcRequestProto header, Attributes connection);

    /** Returns the status with which to reject a message whose header was accepted, or empty to accept it. */
    Optional<Status> findBodyRejection(Object message) {
        return Optional.empty();
    }

    @Override
    public final <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            private boolean rejected;

            @Override
            public void onMessage(Q message) {
                Optional<Status> rejection = header(message)
                        .flatMap(header -> findRejection(header, call.getAttributes()))
                        .or(() -> findBodyRejection(message));
                if (rejection.isPresent() && !rejected) {
                    rejected = true;
                    call.close(rejection.get(), new Metadata());
                }
                if (!rejected) {
                    super.onMessage(message);
                }
            }

            @Override
            public void onHalfClose() {
                if (!rejected) {
                    super.onHalfClose();
                }
            }
        };
    }

    /** Returns the header of a Raft request. Covers every request type of the only service that {@link RaftPortGuard} allows. */
    private static Optional<RaftRpcRequestProto> header(Object message) {
        if (message instanceof AppendEntriesRequestProto append) {
            return Optional.of(append.getServerRequest());
        }
        if (message instanceof RequestVoteRequestProto vote) {
            return Optional.of(vote.getServerRequest());
        }
        if (message instanceof InstallSnapshotRequestProto snapshot) {
            return Optional.of(snapshot.getServerRequest());
        }
        if (message instanceof StartLeaderElectionRequestProto election) {
            return Optional.of(election.getServerRequest());
        }
        if (message instanceof ReadIndexRequestProto read) {
            return Optional.of(read.getServerRequest());
        }
        return Optional.empty();
    }
}
