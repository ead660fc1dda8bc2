package io.serviceregistry.node.raft;

import io.serviceregistry.node.config.Member;
import io.serviceregistry.node.replication.IndeterminateOutcomeException;
import io.serviceregistry.node.replication.MembershipRefusedException;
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
 * What this node asks of its own Raft member beside the log: to hand leadership over, to change the voters, to purge the log,
 * to stand for no election. Thread-safe, never blocks.
 *
 * <p>Ratis 3.3.0 calls these requests asynchronous, and comes back only when it has begun with them ({@code
 * RaftServerImpl.executeSubmitServerRequestAsync} joins). It begins under the member's lock, which it also holds while it
 * writes a vote: on a disk that is stuck, for ever. So a thread that nobody else needs asks, and who wants something goes on:
 * it may be the one that is to notice the disk.
 */
final class RatisRequests {
    private static final Duration PURGE_TIMEOUT = Duration.ofSeconds(10);

    /**
     * Ratis has one exception for a hand-over that it refuses and for one that it gives up. These are the words of its
     * refusals, in {@code RaftServerImpl.transferLeadershipAsync} and {@code TransferLeadership.start}.
     */
    private static final Pattern REFUSED_HAND_OVER = Pattern.compile(" refused to transfer leadership |: a previous ");

    private final RaftServer server;
    private final RaftGroupId group;
    private final Executor mayBlock;
    private final ClientId asker = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();

    /** Asks through {@code mayBlock}, which may refuse what it has no room for. */
    RatisRequests(RaftServer server, RaftGroupId group, Executor mayBlock) {
        this.server = server;
        this.group = group;
        this.mayBlock = mayBlock;
    }

    /** Has the member stand for no election, or stand again. */
    CompletableFuture<Void> pauseElections(boolean pause) {
        long call = calls.incrementAndGet();
        LeaderElectionManagementRequest request = pause
                ? LeaderElectionManagementRequest.newPause(asker, server.getId(), group, call)
                : LeaderElectionManagementRequest.newResume(asker, server.getId(), group, call);
        return ask(() -> server.leaderElectionManagementAsync(request)).thenAccept(reply -> {
            if (!reply.isSuccess()) {
                throw new IllegalStateException("elections were not paused or resumed: " + reply.getException());
            }
        });
    }

    /** Tells of a durable snapshot, so that the log is purged. Refused while nothing was applied since. */
    void purge() {
        var unused = ask(() -> server.snapshotManagementAsync(SnapshotManagementRequest.newCreate(
                asker, server.getId(), group, calls.incrementAndGet(), PURGE_TIMEOUT.toMillis(), 1)));
    }

    /**
     * Hands leadership over.
     *
     * @param successor null makes the leader step down, whoever comes next
     * @return as {@link RatisNode#transferLeadership} says
     */
    CompletableFuture<Void> transferLeadership(@Nullable RaftPeerId successor, Duration timeout) {
        TransferLeadershipRequest request = new TransferLeadershipRequest(
                asker, server.getId(), group, calls.incrementAndGet(), successor, timeout.toMillis());
        return ask(() -> judged(server.transferLeadershipAsync(request), RatisRequests::notMoved));
    }

    /**
     * Changes the voters.
     *
     * @return as {@link RatisNode#changeVoters} says
     */
    CompletableFuture<Void> changeVoters(Collection<Member> present, Collection<Member> voters) {
        SetConfigurationRequest request = new SetConfigurationRequest(
                asker,
                server.getId(),
                group,
                calls.incrementAndGet(),
                SetConfigurationRequest.Arguments.newBuilder()
                        .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                        .setServersInCurrentConf(RaftPeers.of(present))
                        .setServersInNewConf(RaftPeers.of(voters))
                        .build());
        return ask(() -> {
            // Ratis says "not the leader" of a change that it has begun too, when it is deposed. Only before it is a
            // no.
            if (!server.getDivision(group).getInfo().isLeader()) {
                throw notLeader();
            }
            return judged(server.setConfigurationAsync(request), RatisRequests::notChanged);
        });
    }

    private static RuntimeException notMoved(Throwable why) {
        if (why instanceof NotLeaderException || isNotReadyToLead(why)) {
            return notLeader();
        }
        if (why instanceof TransferLeadershipException
                && REFUSED_HAND_OVER.matcher(why.getMessage()).find()) {
            return new MembershipRefusedException("leadership stays where it is: " + why.getMessage());
        }
        return new IndeterminateOutcomeException("leadership has not moved yet: " + why.getMessage());
    }

    private static RuntimeException notChanged(Throwable why) {
        if (isNotReadyToLead(why)) {
            return notLeader();
        }
        if (why instanceof ReconfigurationInProgressException) {
            return new MembershipRefusedException("another change of the members is under way");
        }
        if (why instanceof SetConfigurationException) {
            return new MembershipRefusedException("the members have changed since they were looked at");
        }
        return new IndeterminateOutcomeException("the members are not changed yet: " + why.getMessage());
    }

    /**
     * What became of a request. Ratis refuses, or begins; what has begun may come to it even after it was answered otherwise,
     * with the next leader too. So a no needs an answer that Ratis gives only before it begins. How soon an answer came proves
     * nothing, as this thread may have stalled.
     */
    private static CompletableFuture<Void> judged(
            CompletableFuture<RaftClientReply> answer, Function<Throwable, RuntimeException> verdict) {
        return answer.handle((reply, failure) -> {
            Throwable why = reply != null
                    ? reply.getException()
                    : failure instanceof CompletionException ? failure.getCause() : failure;
            if (why != null) {
                throw verdict.apply(why);
            }
            return null;
        });
    }

    /** {@code RaftServerImpl} says these in {@code checkLeaderState} and {@code assertLifeCycleState}, before it begins. */
    private static boolean isNotReadyToLead(Throwable why) {
        return why instanceof LeaderNotReadyException
                || why instanceof LeaderSteppingDownException
                || why instanceof ServerNotReadyException;
    }

    private static NotProposedException notLeader() {
        return new NotProposedException(NotProposedException.Reason.NOT_LEADER);
    }

    private interface Request<T> {
        CompletableFuture<T> send() throws IOException;
    }

    private <T> CompletableFuture<T> ask(Request<T> request) {
        CompletableFuture<CompletableFuture<T>> sent = new CompletableFuture<>();
        try {
            mayBlock.execute(() -> {
                try {
                    sent.complete(request.send());
                } catch (IOException | RuntimeException e) {
                    sent.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            sent.completeExceptionally(new NotProposedException(NotProposedException.Reason.OVERLOADED));
        }
        return sent.thenCompose(answer -> answer);
    }
}
