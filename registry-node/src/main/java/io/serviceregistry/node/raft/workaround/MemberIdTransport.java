package io.serviceregistry.node.raft.workaround;

import io.serviceregistry.internal.output.LogRateLimiter;
import io.serviceregistry.node.raft.transport.FollowerPosition;
import io.serviceregistry.node.raft.transport.MemberResolverProvider;
import io.serviceregistry.node.raft.transport.RaftIdentityGuard;
import io.serviceregistry.node.raft.transport.StalledFollowerMonitor;
import io.serviceregistry.node.raft.workaround.election.PreVoteEnforcer;
import io.serviceregistry.node.time.Clock;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps Ratis' gRPC transport so that it connects to members by id instead of by address. By itself, Ratis keeps using the first address
 * that it saw for an id, even after the member was removed and added again. Also closes the connections to unresponsive members
 * ({@link UnresponsiveMemberMonitor}) and stalled followers ({@link StalledFollowerMonitor}).
 */
public final class MemberIdTransport implements GrpcServices {
    private static final Logger LOG = LoggerFactory.getLogger(MemberIdTransport.class);

    private final GrpcServicesImpl ratis;
    private final MemberResolverProvider names;
    private final @Nullable SslContext tls;
    private final ReplicationProgress progress = new ReplicationProgress();
    private final UnresponsiveMemberMonitor silent;
    private final CommitAnnouncer commits = new CommitAnnouncer();
    private final StalledFollowerMonitor stalls;
    private final PreVoteEnforcer rounds;
    private final BooleanSupplier isFenced;
    private final RaftIdentityGuard identity;
    private final LogRateLimiter missingCommitLog;

    MemberIdTransport(
            GrpcServicesImpl ratis,
            MemberResolverProvider names,
            @Nullable SslContext tls,
            PreVoteEnforcer rounds,
            BooleanSupplier isFenced,
            RaftIdentityGuard identity,
            Clock clock,
            Duration requestTimeout,
            Duration electionTimeout) {
        this.ratis = ratis;
        this.rounds = rounds;
        this.isFenced = isFenced;
        this.identity = identity;
        this.missingCommitLog = new LogRateLimiter(clock::monotonicNanos);
        this.names = names;
        this.tls = tls;
        this.silent = new UnresponsiveMemberMonitor(clock, requestTimeout, electionTimeout, this::disconnect);
        this.stalls = new StalledFollowerMonitor(electionTimeout, this::disconnect);
    }

    GrpcServicesImpl ratis() {
        return ratis;
    }

    RaftRpcRequestProto identify(RaftRpcRequestProto header) {
        return identity.identify(header);
    }

    public ReplicationProgress progress() {
        return progress;
    }

    public CommitAnnouncer commits() {
        return commits;
    }

    public StalledFollowerMonitor stalls() {
        return stalls;
    }

    /** Returns a new channel to a member, independent of those of Ratis. The caller shuts it down. */
    ManagedChannel connect(RaftPeerId member) {
        NettyChannelBuilder channel = NettyChannelBuilder.forTarget(names.target(member.toString()))
                .proxyDetector(address -> null)
                .disableRetry()
                .directExecutor();
        return (tls == null ? channel.usePlaintext() : channel.sslContext(tls)).build();
    }

    /** Disconnects unresponsive and stalled followers if this node is the leader. Must be called about once a second. */
    public void checkFollowers(RaftServer.Division division) {
        if (division.getInfo().isLeader()) {
            silent.checkFollowers(
                    division.getInfo().getCurrentTerm(),
                    division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList());
        }
        List<FollowerPosition> followers = FollowerPosition.listOf(division);
        // A leader that is not ready proposes no further entry, so it could not recover an acknowledgement that a
        // replacement loses. RaftWatchdog covers that phase.
        long lastIndex =
                division.getInfo().isLeaderReady() ? division.getRaftLog().getNextIndex() - 1 : -1;
        stalls.check(division.getInfo().getCurrentTerm(), lastIndex, followers);
    }

    /**
     * Closes the connections to a member, so that the next call reconnects. Sets the interrupt flag meanwhile, because Ratis would
     * otherwise wait up to five seconds for them to close.
     */
    private void disconnect(RaftPeerId member) {
        boolean interrupted = Thread.interrupted();
        Thread.currentThread().interrupt();
        try {
            ratis.handleException(member, new TimeoutIOException(member + " is unresponsive"), true);
        } finally {
            if (!interrupted) {
                var unused = Thread.interrupted();
            }
        }
    }

    @Override
    public void addRaftPeers(Collection<RaftPeer> peers) {
        names.configured(peers);
        ratis.addRaftPeers(peers.stream()
                .map(peer -> RaftPeer.newBuilder(peer)
                        .setAddress(names.target(peer.getId().toString()))
                        .build())
                .toList());
    }

    @Override
    public RpcType getRpcType() {
        return ratis.getRpcType();
    }

    @Override
    public void start() throws IOException {
        ratis.start();
    }

    @Override
    public void close() throws IOException {
        ratis.close();
        names.close();
    }

    @Override
    public InetSocketAddress getInetSocketAddress() {
        return ratis.getInetSocketAddress();
    }

    @Override
    public InetSocketAddress getClientServerAddress() {
        return ratis.getClientServerAddress();
    }

    @Override
    public InetSocketAddress getAdminServerAddress() {
        return ratis.getAdminServerAddress();
    }

    @Override
    public void handleException(RaftPeerId member, Exception failure, boolean reconnect) {
        ratis.handleException(member, failure, reconnect);
    }

    @Override
    public void notifyNotLeader(RaftGroupId group) {
        ratis.notifyNotLeader(group);
    }

    @Override
    public RaftServerAsynchronousProtocol async() {
        return ratis.async();
    }

    /** Repeats a request that times out before its round ends, because the voter may be waiting for its disk. It then repeats its vote. */
    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        while (true) {
            try {
                return requestVoteOnce(request);
            } catch (StatusRuntimeException e) {
                if (e.getStatus().getCode() != Status.Code.DEADLINE_EXCEEDED || !rounds.isAwaited(request)) {
                    throw e;
                }
            }
        }
    }

    private RequestVoteReplyProto requestVoteOnce(RequestVoteRequestProto request) throws IOException {
        if (isFenced.getAsBoolean()) {
            throw new IOException("vote request not sent: this node is repairing its log, or has a stalled thread");
        }
        Optional<String> missing = identity.findMissingCommit(request);
        if (missing.isPresent()) {
            if (missingCommitLog.admit(missing.get())) { // Ratis logs the exception only at a disabled level
                LOG.warn("Not requesting votes: {}", missing.get());
            }
            throw new IOException("vote request not sent: " + missing.get());
        }
        if (!rounds.allow(request)) {
            throw new IOException("vote request not sent: another round requires a pre-vote");
        }
        RaftPeerId voter = RaftPeerId.valueOf(request.getServerRequest().getReplyId());
        silent.onVoteRequest(voter);
        try {
            RequestVoteReplyProto reply = ratis.requestVote(request.toBuilder()
                    .setServerRequest(identify(request.getServerRequest()))
                    .build());
            silent.onVoteResponse(voter);
            return reply;
        } catch (StatusRuntimeException e) {
            switch (e.getStatus().getCode()) {
                case DEADLINE_EXCEEDED, CANCELLED -> silent.onVoteTimeout(voter);
                default -> silent.onVoteFailure(voter, e.getStatus());
            }
            throw e;
        }
    }

    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) throws IOException {
        return ratis.appendEntries(request);
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
        return ratis.installSnapshot(request);
    }

    /**
     * Requests a member to start an election, and returns a failure reply if it is unreachable. If this method threw before Ratis checks
     * the result, Ratis would fail the leadership transfer but keep it pending, and the leader would reject every write
     * ({@code TransferLeadership.start}). With a failure reply the transfer times out normally.
     */
    @Override
    public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request) {
        try {
            return ratis.startLeaderElection(request.toBuilder()
                    .setServerRequest(identify(request.getServerRequest()))
                    .build());
        } catch (IOException | RuntimeException e) {
            LOG.info(
                    "Failed to transfer leadership to {}: {}",
                    request.getServerRequest().getReplyId().toStringUtf8(),
                    e.toString());
            return StartLeaderElectionReplyProto.getDefaultInstance(); // "success" defaults to false
        }
    }
}
