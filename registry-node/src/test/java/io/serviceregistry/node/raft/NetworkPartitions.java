package io.serviceregistry.node.raft;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Simulates network partitions between members, separately for Raft and peer calls, and for each direction. A Raft message on a blocked
 * link fails its call, like a connection reset. Thread-safe.
 */
final class NetworkPartitions {
    private record Link(String from, String to) {}

    private final Set<Link> raft = ConcurrentHashMap.newKeySet();
    private final Set<Link> peers = ConcurrentHashMap.newKeySet();

    /** Blocks Raft messages between two members in both directions. */
    void blockRaft(String one, String other) {
        raft.add(new Link(one, other));
        raft.add(new Link(other, one));
    }

    /** Blocks all messages between two members in both directions. */
    void block(String one, String other) {
        blockRaft(one, other);
        peers.add(new Link(one, other));
        peers.add(new Link(other, one));
    }

    /** Blocks all messages from {@code one} to {@code other}, but not the reverse direction. */
    void blockOneWay(String one, String other) {
        raft.add(new Link(one, other));
        peers.add(new Link(one, other));
    }

    /** Unblocks Raft messages between two members. */
    void healRaft(String one, String other) {
        raft.remove(new Link(one, other));
        raft.remove(new Link(other, one));
    }

    /** Heals all partitions. */
    void heal() {
        raft.clear();
        peers.clear();
    }

    boolean reaches(String from, String to) {
        return !peers.contains(new Link(from, to));
    }

    /** Returns an interceptor that fails the Raft calls that reach a member over blocked links. */
    ServerInterceptor interceptor(String self) {
        return new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
                    private boolean broken;

                    @Override
                    public void onMessage(Q message) {
                        if (!broken && raft.contains(new Link(sender(message), self))) {
                            broken = true;
                            call.close(Status.UNAVAILABLE, new Metadata());
                        }
                        if (!broken) {
                            super.onMessage(message);
                        }
                    }

                    @Override
                    public void onHalfClose() {
                        if (!broken) {
                            super.onHalfClose();
                        }
                    }
                };
            }
        };
    }

    private static String sender(Object message) {
        ByteString id = ByteString.EMPTY;
        if (message instanceof AppendEntriesRequestProto append) {
            id = append.getServerRequest().getRequestorId();
        } else if (message instanceof RequestVoteRequestProto vote) {
            id = vote.getServerRequest().getRequestorId();
        } else if (message instanceof InstallSnapshotRequestProto snapshot) {
            id = snapshot.getServerRequest().getRequestorId();
        } else if (message instanceof StartLeaderElectionRequestProto start) {
            id = start.getServerRequest().getRequestorId();
        }
        return id.toStringUtf8();
    }
}
