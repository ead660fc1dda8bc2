package io.serviceregistry.node.raft;

import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.replication.IndeterminateOutcomeException;
import io.serviceregistry.node.replication.MembershipRejectedException;
import io.serviceregistry.node.replication.NotProposedException;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.LeaderElectionManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.protocol.exceptions.SetConfigurationException;
import org.apache.ratis.protocol.exceptions.TransferLeadershipException;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Sends administrative requests to the local Raft member: transfer leadership, change the voters, purge the log, and pause elections.
 * Thread-safe, never blocks.
 *
 * <p>The "async" methods of Ratis 3.3.1 block until the request has started ({@code RaftServerImpl.executeSubmitServerRequestAsync} joins).
 * That requires the member's lock, which Ratis also holds while it persists a vote, forever if the disk is stuck. Requests therefore run on
 * a dedicated thread: the caller may be the thread that has to detect the stuck disk.
 */
final class RatisAdminRequests {
    private static final Duration PURGE_TIMEOUT = Duration.ofSeconds(10);

    /**
     * Matches the messages of a rejected leadership transfer in {@code RaftServerImpl.transferLeadershipAsync} and
     * {@code TransferLeadership.start}. Ratis uses the same exception type for a transfer that it has started and abandoned.
     */
    private static final Pattern TRANSFER_REJECTED = Pattern.compile(" refused to transfer leadership |: a previous ");

    private final RaftServer server;
    private final RaftGroupId group;
    private final Executor blockingExecutor;
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();

    /**
     * @param blockingExecutor runs the blocking calls; may reject tasks if its queue is full
     */
    RatisAdminRequests(RaftServer server, RaftGroupId group, Executor blockingExecutor) {
        this.server = server;
        this.group = group;
        this.blockingExecutor = blockingExecutor;
    }

    CompletableFuture<Void> pauseElections(boolean pause) {
        long call = calls.incrementAndGet();
        LeaderElectionManagementRequest request = pause
                ? LeaderElectionManagementRequest.newPause(clientId, server.getId(), group, call)
                : LeaderElectionManagementRequest.newResume(clientId, server.getId(), group, call);
        return submit(() -> server.leaderElectionManagementAsync(request)).thenAccept(reply -> {
            if (!reply.isSuccess()) {
                throw new IllegalStateException("failed to pause or resume elections: " + reply.getException());
            }
        });
    }

    /** Notifies Ratis of a durable snapshot, so that it purges the log. Ratis rejects this if no entry was applied since the snapshot. */
    void purge() {
        var unused = submit(() -> server.snapshotManagementAsync(SnapshotManagementRequest.newCreate(
                clientId, server.getId(), group, calls.incrementAndGet(), PURGE_TIMEOUT.toMillis(), 1)));
    }

    /** Transfers leadership as {@link RatisNode#transferLeadership} does, or only steps down if {@code successor} is null. */
    CompletableFuture<Void> transferLeadership(@Nullable RaftPeerId successor, Duration timeout) {
        TransferLeadershipRequest request = new TransferLeadershipRequest(
                clientId, server.getId(), group, calls.incrementAndGet(), successor, timeout.toMillis());
        return submit(() -> mapFailure(server.transferLeadershipAsync(request), RatisAdminRequests::transferFailure));
    }

    /** Changes the voters, with the outcomes of {@link RatisNode#changeVoters}. */
    CompletableFuture<Void> changeVoters(Collection<ClusterMember> present, Collection<ClusterMember> voters) {
        var change = SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(RaftPeerMapper.of(present))
                .setServersInNewConf(RaftPeerMapper.of(voters))
                .build();
        var request = new SetConfigurationRequest(clientId, server.getId(), group, calls.incrementAndGet(), change);
        return submit(() -> {
            // A deposed leader also reports "not the leader" for a change that has started. Only a check beforehand is
            // a definite rejection.
            if (!server.getDivision(group).getInfo().isLeader()) {
                throw notLeader();
            }
            return mapFailure(server.setConfigurationAsync(request), RatisAdminRequests::changeFailure);
        });
    }

    private static RuntimeException transferFailure(Throwable cause) {
        if (cause instanceof NotLeaderException || isNotReadyToLead(cause)) {
            return notLeader();
        }
        if (cause instanceof TransferLeadershipException
                && TRANSFER_REJECTED.matcher(cause.getMessage()).find()) {
            return new MembershipRejectedException("the leadership transfer was rejected: " + cause.getMessage());
        }
        return new IndeterminateOutcomeException(
                "the leadership transfer has not completed yet: " + cause.getMessage());
    }

    private static RuntimeException changeFailure(Throwable cause) {
        if (isNotReadyToLead(cause)) {
            return notLeader();
        }
        if (cause instanceof ReconfigurationInProgressException) {
            return new MembershipRejectedException("another membership change is in progress");
        }
        if (cause instanceof SetConfigurationException) {
            return new MembershipRejectedException("the membership has changed since it was read");
        }
        return new IndeterminateOutcomeException("the membership change has not completed yet: " + cause.getMessage());
    }

    /**
     * Maps the failure of an administrative request to an exception. A request that Ratis has started may still take effect after a failure
     * reply, even under the next leader. So only errors that Ratis reports before starting count as a definite rejection. The timing of a
     * reply proves nothing, because this thread may have stalled.
     */
    private static CompletableFuture<Void> mapFailure(
            CompletableFuture<RaftClientReply> response, Function<Throwable, RuntimeException> mapper) {
        return response.handle((reply, failure) -> {
            Throwable cause = reply != null
                    ? reply.getException()
                    : failure instanceof CompletionException ? failure.getCause() : failure;
            if (cause != null) {
                throw mapper.apply(cause);
            }
            return null;
        });
    }

    /** Returns whether Ratis raised the error before starting the request ({@code checkLeaderState}, {@code assertLifeCycleState}). */
    private static boolean isNotReadyToLead(Throwable cause) {
        return cause instanceof LeaderNotReadyException
                || cause instanceof LeaderSteppingDownException
                || cause instanceof ServerNotReadyException;
    }

    private static NotProposedException notLeader() {
        return new NotProposedException(NotProposedException.Reason.NOT_LEADER);
    }

    private interface Request<T> {
        CompletableFuture<T> send() throws IOException;
    }

    private <T> CompletableFuture<T> submit(Request<T> request) {
        CompletableFuture<CompletableFuture<T>> sent = new CompletableFuture<>();
        try {
            blockingExecutor.execute(() -> {
                try {
                    sent.complete(request.send());
                } catch (IOException | RuntimeException e) {
                    sent.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            sent.completeExceptionally(new NotProposedException(NotProposedException.Reason.OVERLOADED));
        }
        return sent.thenCompose(response -> response);
    }
}
