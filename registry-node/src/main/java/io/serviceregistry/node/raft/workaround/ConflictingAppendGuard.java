package io.serviceregistry.node.raft.workaround;

import io.serviceregistry.node.raft.reflect.RatisInternals;
import io.serviceregistry.node.raft.workaround.election.AppendVoteOrderGuard;
import java.util.List;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Prevents an append that replaces conflicting entries from losing the membership changes that it contains.
 *
 * <p>Ratis 3.3.1 first adopts the configurations of a request ({@code ServerState.updateConfiguration}), and then truncates the log. For each
 * truncated entry, it drops all configurations from that index on ({@code RaftServerImpl.notifyTruncatedLogEntry}), including the new ones.
 * The follower, typically a deposed leader, then counts majorities among former members. If it is elected, it also writes that membership
 * into its first entry.
 *
 * <p>This guard adopts the configurations again once they are in the log. It must run inside {@link AppendVoteOrderGuard}, so that no
 * election uses the former membership in between. Thread-safe.
 */
public record ConflictingAppendGuard(Supplier<RaftServer.Division> division) implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            public void onMessage(Q message) {
                List<LogEntryProto> added =
                        message instanceof AppendEntriesRequestProto append ? newConfigurations(append) : List.of();
                super.onMessage(message);
                for (LogEntryProto entry : added) {
                    if (isInLog(entry) && division.get().getRaftConf().getLogEntryIndex() < entry.getIndex()) {
                        RatisInternals.resolve().adoptConfiguration(division.get(), entry);
                    }
                }
            }
        };
    }

    /** Omits entries that the log already has: they may be a deposed leader's, which a snapshot has superseded. */
    private List<LogEntryProto> newConfigurations(AppendEntriesRequestProto append) {
        return append.getEntriesList().stream()
                .filter(entry -> entry.hasConfigurationEntry() && !isInLog(entry))
                .toList();
    }

    private boolean isInLog(LogEntryProto entry) {
        try {
            return division.get().getRaftLog().contains(TermIndex.valueOf(entry));
        } catch (IllegalStateException e) {
            return false; // The log is closed, and Ratis rejects the request.
        }
    }
}
