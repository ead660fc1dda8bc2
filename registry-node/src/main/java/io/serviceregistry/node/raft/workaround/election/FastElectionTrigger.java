package io.serviceregistry.node.raft.workaround.election;

import io.serviceregistry.node.time.Clock;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.apache.ratis.proto.RaftProtos.FollowerInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election as soon as the leader has been unresponsive for an election timeout.
 *
 * <p>Ratis 3.3.1 reacts later: a follower sleeps for a timeout, checks whether a heartbeat arrived meanwhile, and if so sleeps for another.
 * Detecting a dead leader thus takes up to twice the maximum timeout ({@code FollowerState}).
 *
 * <p>This class follows the same steps as Ratis. It first runs a pre-vote, which members deny while they are in contact with a leader. If a
 * majority grants it, Ratis runs the election. Membership changes and all doubtful cases are left to Ratis' own election timer, which keeps
 * running.
 */
public final class FastElectionTrigger {
    private static final Logger LOG = LoggerFactory.getLogger(FastElectionTrigger.class);
    private static final long IDLE_SECONDS = 60; // keep-alive of idle pre-vote threads

    private final RaftServer server;
    private final RaftServer.Division division;
    private final AppendVoteOrderGuard order;
    private final Duration minTimeout;
    private final BooleanSupplier isEligible;
    private final ElectionTimer electionTimer;

    /** Runs each pre-vote request on its own thread, because an unresponsive voter blocks it. Silently discards tasks after shutdown. */
    private final ExecutorService preVoteExecutor = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            FastElectionTrigger::newThread,
            new ThreadPoolExecutor.DiscardPolicy());

    /**
     * @param isEligible whether this node may start elections
     */
    public FastElectionTrigger(
            RaftServer server,
            RaftServer.Division division,
            Duration timeoutMin,
            Duration timeoutMax,
            AppendVoteOrderGuard order,
            Clock clock,
            RandomGenerator random,
            BooleanSupplier isEligible) {
        this.server = server;
        this.division = division;
        this.order = order;
        this.minTimeout = timeoutMin;
        this.isEligible = isEligible;
        this.electionTimer = new ElectionTimer(clock, random, timeoutMin, timeoutMax);
    }

    private static Thread newThread(Runnable task) {
        Thread thread = new Thread(task, "pre-vote");
        thread.setDaemon(true);
        return thread;
    }

    /** Monitors the leader until {@link #stop} is called. {@code timer} must have a single thread. */
    public void start(ScheduledExecutorService timer) {
        Runnable next = () -> {
            if (!preVoteExecutor.isShutdown()) {
                poll();
                start(timer);
            }
        };
        var unused = timer.schedule(next, electionTimer.nextPollDelay().toNanos(), TimeUnit.NANOSECONDS);
    }

    private void poll() {
        RaftPeerId leader = division.getInfo().getLeaderId();
        if (!isFollowing() || leader == null) {
            electionTimer.reset();
            return;
        }
        RoleInfoProto role = division.getInfo().getRoleInfoProto();
        if (role.getRole() != RaftPeerRole.FOLLOWER) {
            return;
        }
        electionTimer.assignSlot(division.getId().toString(), followersOf(leader));
        Duration sinceContact = sinceContact(role.getFollowerInfo());
        if (electionTimer.isExpired(sinceContact) && !isBusy(role.getFollowerInfo()) && isEligible.getAsBoolean()) {
            electionTimer.reset();
            preVoteExecutor.execute(() -> startPreVote(leader, sinceContact));
        }
    }

    private static Duration sinceContact(FollowerInfoProto follower) {
        return Duration.ofMillis(follower.getLeaderInfo().getLastRpcElapsedTimeMs());
    }

    /** Returns whether the follower is still processing a request of the leader, for example because its disk is slow. */
    private static boolean isBusy(FollowerInfoProto follower) {
        return follower.getOutstandingOp() > 0;
    }

    private List<String> followersOf(RaftPeerId leader) {
        return division.getRaftConf().getCurrentPeers().stream()
                .map(RaftPeer::getId)
                .filter(voter -> !voter.equals(leader))
                .map(RaftPeerId::toString)
                .toList();
    }

    /** Stops starting elections. Must be called before Ratis is closed. */
    public void stop() {
        preVoteExecutor.shutdownNow();
    }

    /** Returns whether the member is a running follower. Unless it is running, the log may still be loading or already closed. */
    private boolean isFollowing() {
        return division.getInfo().getLifeCycleState().isRunning()
                && division.getInfo().isFollower();
    }

    private void startPreVote(RaftPeerId leader, Duration sinceContact) {
        PreVoteRound round = isFollowing() ? PreVoteRound.of(division, leader) : null;
        if (round == null) {
            return;
        }
        LOG.info("Starting a pre-vote: no heartbeat from leader {} for {} ms", leader, sinceContact.toMillis());
        AtomicInteger granted = new AtomicInteger(1); // this node's own vote
        AtomicBoolean started = new AtomicBoolean();
        for (RaftPeerId voter : round.others()) {
            preVoteExecutor.execute(() -> {
                if (wouldVote(round, voter)
                        && 2 * granted.incrementAndGet() > round.others().size() + 1
                        && started.compareAndSet(false, true)) {
                    startElection(round);
                }
            });
        }
    }

    private boolean wouldVote(PreVoteRound round, RaftPeerId voter) {
        try {
            RequestVoteReplyProto reply = server.getServerRpc().requestVote(round.preVote(voter));
            // As in Ratis, the vote of a member with an empty log does not count.
            return reply.getServerReply().getSuccess()
                    && reply.getTerm() <= round.term()
                    && reply.getLastEntry().getTerm() > 0;
        } catch (IOException | StatusRuntimeException e) {
            LOG.debug("Pre-vote request to {} failed", voter, e);
            return false;
        }
    }

    /** Starts the election once no append is in progress, unless the leader has made contact since the pre-vote started. */
    private void startElection(PreVoteRound round) {
        order.runExclusively(() -> {
            try {
                if (isEligible.getAsBoolean() && isStillTimedOut()) {
                    server.startLeaderElection(round.start());
                }
            } catch (IOException e) {
                LOG.info("Failed to start an election: {}", e.getMessage());
            }
        });
    }

    /** Returns whether the election timeout is still expired. Ratis itself checks for another leader or a later term. */
    private boolean isStillTimedOut() {
        RoleInfoProto role = division.getInfo().getRoleInfoProto();
        return role.getRole() == RaftPeerRole.FOLLOWER
                && !isBusy(role.getFollowerInfo())
                && sinceContact(role.getFollowerInfo()).compareTo(minTimeout) >= 0;
    }

    /** The Raft state on which one election attempt is based. */
    private record PreVoteRound(
            RaftPeerId self, RaftPeerId leader, RaftGroupId group, List<RaftPeerId> others, long term, TermIndex last) {

        /**
         * Returns the state for an election attempt, or null if the membership is changing, this node is not a voter, or its log has no
         * entry of the current term.
         */
        static @Nullable PreVoteRound of(RaftServer.Division division, RaftPeerId leader) {
            RaftConfiguration configuration = division.getRaftConf();
            RaftPeerId self = division.getId();
            TermIndex last = division.getRaftLog().getLastEntryTermIndex();
            long term = division.getInfo().getCurrentTerm();
            List<RaftPeerId> voters = configuration.getCurrentPeers().stream()
                    .map(RaftPeer::getId)
                    .toList();
            if (!configuration.getPreviousPeers().isEmpty()
                    || !voters.contains(self)
                    || last == null
                    || last.getTerm() != term) {
                return null;
            }
            List<RaftPeerId> others =
                    voters.stream().filter(voter -> !voter.equals(self)).toList();
            return new PreVoteRound(self, leader, division.getMemberId().getGroupId(), others, term, last);
        }

        RequestVoteRequestProto preVote(RaftPeerId voter) {
            return RequestVoteRequestProto.newBuilder()
                    .setServerRequest(request(self, voter))
                    .setCandidateTerm(term)
                    .setCandidateLastEntry(last.toProto())
                    .setPreVote(true)
                    .build();
        }

        StartLeaderElectionRequestProto start() {
            return StartLeaderElectionRequestProto.newBuilder()
                    .setServerRequest(request(leader, self))
                    .setLeaderLastEntry(last.toProto())
                    .build();
        }

        private RaftRpcRequestProto request(RaftPeerId from, RaftPeerId to) {
            return RaftRpcRequestProto.newBuilder()
                    .setRequestorId(from.toByteString())
                    .setReplyId(to.toByteString())
                    .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(group))
                    .build();
        }
    }
}
