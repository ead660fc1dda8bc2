package io.serviceregistry.node.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Simulates a slow network in front of a member. Delays matching messages until the test releases them, and preserves the order within each
 * call. Thread-safe.
 */
final class RaftMessageDelayer implements ServerInterceptor {
    private final List<Predicate<Object>> held = new ArrayList<>();
    private final List<Object> waiting = new ArrayList<>();

    /** Matches appends with entries from a member. */
    static Predicate<Object> entriesFrom(String nodeId) {
        return message -> message instanceof AppendEntriesRequestProto append
                && append.getEntriesCount() > 0
                && isFrom(append.getServerRequest().getRequestorId(), nodeId);
    }

    /** Matches heartbeats from a member. */
    static Predicate<Object> heartbeatsFrom(String nodeId) {
        return message -> message instanceof AppendEntriesRequestProto append
                && append.getEntriesCount() == 0
                && isFrom(append.getServerRequest().getRequestorId(), nodeId);
    }

    /** Matches vote and pre-vote requests from a candidate. */
    static Predicate<Object> votesFor(String nodeId) {
        return message -> message instanceof RequestVoteRequestProto vote
                && isFrom(vote.getServerRequest().getRequestorId(), nodeId);
    }

    /** Matches pre-vote requests from a candidate. */
    static Predicate<Object> preVotesFor(String nodeId) {
        return votesFor(nodeId).and(message -> message instanceof RequestVoteRequestProto vote && vote.getPreVote());
    }

    private static boolean isFrom(ByteString requestorId, String nodeId) {
        return requestorId.toStringUtf8().equals(nodeId);
    }

    /** Delays matching messages from now on. */
    synchronized Predicate<Object> hold(Predicate<Object> messages) {
        held.add(messages);
        return messages;
    }

    /** Returns whether a matching message is currently delayed. */
    synchronized boolean isHolding(Predicate<Object> messages) {
        return waiting.stream().anyMatch(messages);
    }

    /** Stops delaying the messages that match a predicate passed to {@link #hold}. */
    synchronized void release(Predicate<Object> messages) {
        held.remove(messages);
        notifyAll();
    }

    /** Releases all delayed messages. */
    synchronized void releaseAll() {
        held.clear();
        notifyAll();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            public void onMessage(Q message) {
                awaitRelease(message);
                super.onMessage(message);
            }
        };
    }

    private synchronized void awaitRelease(Object message) {
        waiting.add(message);
        try {
            while (held.stream().anyMatch(messages -> messages.test(message))) {
                wait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            waiting.remove(message);
        }
    }
}
