package io.serviceregistry.node.raft;

import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.identity.VoterId;
import io.serviceregistry.node.raft.storage.AcknowledgedIndexFile;
import io.serviceregistry.node.raft.storage.DurableLogIndexFile;
import io.serviceregistry.node.raft.storage.DurableLogIndexUpdater;
import io.serviceregistry.node.raft.storage.RaftPaths;
import io.serviceregistry.node.raft.storage.StartupLogReader;
import io.serviceregistry.node.raft.storage.StorageRecovery;
import io.serviceregistry.node.raft.storage.VoteBlockAfterLogLoss;
import io.serviceregistry.node.raft.transport.MemberResolverProvider;
import io.serviceregistry.node.raft.transport.RaftIdentityGuard;
import io.serviceregistry.node.raft.transport.RaftPortGuard;
import io.serviceregistry.node.raft.transport.RaftPortLimits;
import io.serviceregistry.node.raft.transport.RaftRecipientGuard;
import io.serviceregistry.node.raft.transport.RaftTlsNegotiator;
import io.serviceregistry.node.raft.workaround.CacheEvictionStopper;
import io.serviceregistry.node.raft.workaround.CommitIndexGuard;
import io.serviceregistry.node.raft.workaround.ConflictingAppendGuard;
import io.serviceregistry.node.raft.workaround.DuplicateAppendGuard;
import io.serviceregistry.node.raft.workaround.MemberIdTransport;
import io.serviceregistry.node.raft.workaround.PatchedRatisRpcType;
import io.serviceregistry.node.raft.workaround.SnapshotChunkOrderGuard;
import io.serviceregistry.node.raft.workaround.SnapshotConfigurationGuard;
import io.serviceregistry.node.raft.workaround.SnapshotOverLogGuard;
import io.serviceregistry.node.raft.workaround.StaleSnapshotChunkGuard;
import io.serviceregistry.node.raft.workaround.UnsyncedAckGuard;
import io.serviceregistry.node.raft.workaround.election.AppendVoteOrderGuard;
import io.serviceregistry.node.raft.workaround.election.ElectionEligibility;
import io.serviceregistry.node.raft.workaround.election.FastElectionTrigger;
import io.serviceregistry.node.raft.workaround.election.LeaderQuorumCheck;
import io.serviceregistry.node.replication.CommittedLog;
import io.serviceregistry.node.replication.ConsensusControl;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.LocalLogReader;
import io.serviceregistry.node.replication.Replicator;
import io.serviceregistry.node.storage.disk.MonitoredDisk;
import io.serviceregistry.node.storage.file.StorageRepairRecorder;
import io.serviceregistry.node.time.Clock;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.util.ExitUtils;
import org.jspecify.annotations.Nullable;

/** This node's member of the Raft group: runs the Ratis server, and exposes it through the replication interfaces. Thread-safe. */
public final class RatisNode implements ConsensusControl {
    /** Delays of the log purge requests after a snapshot. The second is a retry in case Ratis rejects the first. */
    private static final long[] PURGE_AFTER_MILLIS = {1_000, 10_000};

    /** Interval of low-water mark updates, each a small fsync. {@link AcknowledgedIndexFile} covers the time in between. */
    private static final long MARK_INTERVAL_MILLIS = 1_000;

    private static final long REPORT_INTERVAL_MILLIS = 250; // much less than another node needs to restart

    private static final long CHECK_INTERVAL_MILLIS = 1_000; // between a leader's checks of its followers

    static {
        disableRatisExit();
    }

    private final MemberResolverProvider names;
    private final RaftServer server;
    private final RaftServer.Division division;
    private final BackgroundSnapshots snapshots;
    private final Runnable markUpdater;
    private final CommittedRangeReporter commitReporter;
    private final VoteBlockAfterLogLoss fence;
    private final StorageRepairRecorder repairs;
    private final StartupLogReader retained;
    private final Executor snapshotWriter;
    private final RatisReplicator replicator;
    private final RatisConsensusView consensus;
    private final RatisDiskStatus disk;
    private final ElectionEligibility eligibility;
    private final FastElectionTrigger election;
    private final ScheduledExecutorService timer;
    private final RatisAdminRequests requests;
    private final RatisMemberInspector inspector;
    private final Clock clock;
    private volatile @Nullable StartupReplay replay; // null until the log is open
    private volatile boolean started;
    private volatile boolean stalled;

    /** Creates the member, which is inactive until {@link #start} is called. Throws if the storage cannot be used. */
    public RatisNode(RaftSettings settings, RaftDependencies deps) throws IOException {
        this(
                settings,
                deps,
                settings.joins() ? List.of() : settings.members(),
                guards(settings.nodeId()),
                RatisProperties.of(settings),
                LogEntryTransformer.IDENTITY);
    }

    /**
     * Creates the member with parts that tests can replace.
     *
     * @param initialVoters the initial voters; empty for a joining member, which could otherwise elect itself
     * @param interceptors intercept the calls of other nodes; the last one runs first
     */
    RatisNode(
            RaftSettings settings,
            RaftDependencies deps,
            List<ClusterMember> initialVoters,
            List<? extends ServerInterceptor> interceptors,
            RaftProperties properties,
            LogEntryTransformer transformer)
            throws IOException {
        this.clock = deps.clock();
        this.timer = deps.timer();
        this.snapshotWriter = deps.snapshotWriter();
        this.snapshots = new BackgroundSnapshots(
                settings, deps.applier().verifier(), deps.clock(), snapshotWriter, deps.faults(), this::purgeLog);
        StorageRecovery recovered =
                StorageRecovery.run(settings.storageDir(), settings.clusterId(), initialVoters.size(), deps.preload());
        DurableLogIndexFile lowWater = recovered.lowWater();
        this.fence = recovered.fence();
        this.repairs = recovered.repairs();
        AppendVoteOrderGuard order = AppendVoteOrderGuard.findIn(interceptors);
        RaftGroupId groupId = RaftGroupId.valueOf(RaftPaths.groupUuid(settings.clusterId()));
        RatisStateMachine stateMachine =
                new RatisStateMachine(settings.clusterId(), deps, snapshots, recovered, transformer, order);
        this.names = new MemberResolverProvider(deps.movedTo());
        RaftIdentityGuard identity = new RaftIdentityGuard(settings.nodeId(), deps.identity());
        Parameters parameters =
                PatchedRatisRpcType.parameters(names, deps.tls(), deps.clock(), this::requestsNoVotes, identity);
        GrpcConfigKeys.Server.setServicesCustomizer(parameters, (builder, types) -> {
            builder.intercept(new ConflictingAppendGuard(this::division));
            builder.intercept(new DuplicateAppendGuard(this::division));
            builder.intercept(new UnsyncedAckGuard(() -> division().getRaftLog()));
            builder.intercept(recovered.acknowledged());
            builder.intercept(fence);
            builder.intercept(new CommitIndexGuard());
            builder.intercept(new SnapshotConfigurationGuard(
                    () -> consensus().commitIndex(), recovered.configuration(), deps.faults()));
            builder.intercept(new SnapshotOverLogGuard(this::division));
            builder.intercept(
                    new StaleSnapshotChunkGuard(() -> division().getInfo().getCurrentTerm()));

            interceptors.forEach(builder::intercept);
            builder.intercept(identity);
            return RaftTlsNegotiator.secure(RaftPortLimits.limit(builder, deps.connections()), deps.tls());
        });
        this.server = RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf(settings.nodeId()))
                .setGroup(RaftGroup.valueOf(groupId, RaftPeerMapper.of(initialVoters)))
                .setStateMachine(stateMachine)
                .setProperties(properties)
                .setParameters(parameters)
                .setOption(RaftStorage.StartupOption.RECOVER)
                .build();
        this.division = server.getDivision(groupId);
        this.requests = new RatisAdminRequests(server, groupId, deps.requests());
        var durableIndex = new DurableLogIndexUpdater(lowWater, division, deps.faults());
        this.markUpdater = () -> {
            durableIndex.run();
            recovered.configuration().flushCopy(deps.faults());
        };
        this.commitReporter = new CommittedRangeReporter(division, deps.identity());
        this.retained = new StartupLogReader(division, lowWater.mark().index());
        this.replicator = new RatisReplicator(division);
        this.consensus =
                new RatisConsensusView(division, stateMachine, deps.applier().verifier(), deps.identity());
        this.inspector = new RatisMemberInspector(division, consensus, settings.electionTimeoutMin());
        this.disk = new RatisDiskStatus(this, division, stateMachine);
        this.eligibility = new ElectionEligibility(requests::pauseElections, timer);
        this.election = new FastElectionTrigger(
                server,
                division,
                settings.electionTimeoutMin(),
                settings.electionTimeoutMax(),
                order,
                deps.clock(),
                new SplittableRandom(),
                () -> eligibility.isEligible() && !requestsNoVotes());
    }

    /** Returns the interceptors that every production node installs in front of Ratis' handlers. */
    static List<ServerInterceptor> guards(String nodeId) {
        return List.of(
                new SnapshotChunkOrderGuard(),
                new AppendVoteOrderGuard(),
                new RaftRecipientGuard(nodeId),
                new RaftPortGuard());
    }

    /**
     * Stops Ratis from exiting the JVM if its port is in use, and from replacing the default uncaught exception handler. Both decisions
     * belong to the application that runs the node.
     */
    private static void disableRatisExit() {
        Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
        ExitUtils.disableSystemExit();
        Thread.setDefaultUncaughtExceptionHandler(before);
    }

    /** Starts the Ratis server and the periodic tasks. Throws if the port is in use or the log cannot be read. */
    public void start() throws IOException {
        server.start();
        started = true;
        long loadedIndex = snapshots.durableIndex();
        retained.commitToMark();
        long lastIndex = Math.min(retained.committedAtStart(), consensus.commitIndex());
        StartupReplay startedReplay = new StartupReplay(loadedIndex, lastIndex, consensus::appliedIndex, clock);
        replay = startedReplay;
        startedReplay.startLogging(timer);
        commitReporter.run();
        repeat(REPORT_INTERVAL_MILLIS, commitReporter);
        repeat(MARK_INTERVAL_MILLIS, () -> snapshotWriter.execute(markUpdater));
        election.start(timer);
        repeat(CHECK_INTERVAL_MILLIS, () -> transport().checkFollowers(division));
        repeat(
                CHECK_INTERVAL_MILLIS,
                new LeaderQuorumCheck(division, transport().stalls(), () -> {
                    var unused = stepDown(Duration.ofMillis(CHECK_INTERVAL_MILLIS));
                }));
    }

    private void repeat(long millis, Runnable task) {
        var unused = timer.scheduleWithFixedDelay(task, millis, millis, TimeUnit.MILLISECONDS);
    }

    private MemberIdTransport transport() {
        return (MemberIdTransport) server.getServerRpc();
    }

    /** Returns the underlying Ratis division. Visible for testing. */
    RaftServer.Division division() {
        return division;
    }

    public Replicator replicator() {
        return replicator;
    }

    /** Returns the log entries on this node's disk, which are readable after {@link #start}. */
    public LocalLogReader storedEntries() {
        return retained;
    }

    /** Describes how far this node has restored its state from its own disk, or returns empty if it has finished. */
    public Optional<String> startupProgress() {
        StartupReplay current = replay;
        return current == null ? Optional.of("it is reading its snapshot and its log") : current.progress();
    }

    public CommittedLog committedLog() {
        return new RatisCommittedLog(division);
    }

    public ConsensusView consensus() {
        return consensus;
    }

    public MonitoredDisk disk() {
        return disk;
    }

    @Override
    public void setElectable(boolean electable) {
        eligibility.setEligible(electable);
    }

    /**
     * Sets whether a thread is stalled, in which case this node votes but requests no votes. {@link #setElectable} is not suitable: if the
     * cluster needs this node as its leader, its elections would not resume.
     */
    void setStalled(boolean stalled) {
        this.stalled = stalled;
    }

    private boolean requestsNoVotes() {
        return stalled || fence.isActive();
    }

    /** Returns whether committed entries wait for the apply thread. False while that thread loads a snapshot, which may take long. */
    public boolean hasEntriesToApply() {
        return division.getStateMachine().getLifeCycleState().isRunning()
                && consensus.commitIndex() > consensus.appliedIndex();
    }

    /** Returns whether the log may lack entries that this node has acknowledged. */
    public boolean isRepairing() {
        return fence.isActive();
    }

    /** Lifts the voting fence. Called by {@link LogRepairMonitor}, and by tests that inject a bug. Blocks on disk I/O. */
    void liftFence() throws IOException {
        fence.lift();
    }

    /** Returns the repairs that were made to the Raft files at startup. */
    public StorageRepairRecorder repairs() {
        return repairs;
    }

    /** Returns the log index of the newest durable snapshot, or 0 if there is none. */
    public long snapshotIndex() {
        return Math.max(0, snapshots.durableIndex());
    }

    /** Returns the registry time of the newest durable snapshot in milliseconds, or 0 if there is none. */
    public long snapshotTimeMillis() {
        return snapshots.durableTimeMillis();
    }

    /** Returns how long this process took to write and fsync its last snapshot, or 0 if it has written none. */
    public long snapshotNanos() {
        return snapshots.lastWriteNanos();
    }

    /**
     * Requests a final snapshot before shutdown, to shorten log replay at the next start.
     *
     * @param time the time available; no snapshot is started if it is expected to take longer
     * @return a future that completes when the snapshot is durable, or immediately if none is taken
     */
    public CompletableFuture<Void> snapshotBeforeStop(Duration time) {
        return snapshots.beforeStop(time);
    }

    @Override
    public void onAddressChange() {
        names.refreshAll();
    }

    /** Returns false once Ratis has closed this member for any reason. A closed member never recovers. */
    public boolean isAlive() {
        return division.getInfo().isAlive();
    }

    /** Returns whether a member is this node's leader or follower, and has been in contact within the election timeout. Does not block. */
    public boolean isInContact(String nodeId) {
        return inspector.isInContact(nodeId);
    }

    /** Returns the member's status for the watchdog. Does not block, even if Ratis is stuck. */
    public RaftMemberStatus memberStatus() {
        return inspector.status(transport().progress());
    }

    /** Returns the voters that acknowledge none of this leader's entries, sorted. Empty on a follower. Does not block. */
    public List<String> stalledMembers() {
        return inspector.stalledMembers(transport().stalls());
    }

    /** Returns the number of append streams that were replaced because their follower had stalled. */
    public long replacedStreams() {
        return transport().stalls().replacements();
    }

    /** Gives up leadership without choosing a successor. Also works for a leader that is not ready. */
    public CompletableFuture<Void> stepDown(Duration timeout) {
        return requests.transferLeadership(null, timeout);
    }

    @Override
    public CompletableFuture<Void> transferLeadership(Optional<String> target, Duration timeout) {
        return requests.transferLeadership(
                RaftPeerId.valueOf(inspector.voterId(target.orElseGet(inspector::bestFollower))), timeout);
    }

    @Override
    public CompletableFuture<Void> changeVoters(Collection<ClusterMember> present, Collection<ClusterMember> voters) {
        return requests.changeVoters(withVoterIds(present), withVoterIds(voters));
    }

    private List<ClusterMember> withVoterIds(Collection<ClusterMember> members) {
        return members.stream()
                .map(member -> new ClusterMember(inspector.voterId(member.id()), member.addresses()))
                .toList();
    }

    /** Returns the voters in this node's latest configuration, including the previous ones during a change. */
    public List<VoterId> voters() {
        return inspector.voters();
    }

    /** Returns whether the latest configuration names this data directory, and not just an earlier one of the same node. */
    public boolean isInConfiguration() {
        return division.getRaftConf().getPeer(division.getId()) != null;
    }

    @Override
    public List<ClusterMember> members() {
        return inspector.members();
    }

    /** Makes Ratis purge the log after a snapshot. Delayed, because Ratis rejects the request until another entry has been applied. */
    private void purgeLog() {
        for (long delayMillis : PURGE_AFTER_MILLIS) {
            var unused = timer.schedule(requests::purge, delayMillis, TimeUnit.MILLISECONDS);
        }
    }

    /** Stops the member, if it has started, and closes the log. May hang inside Ratis, so the caller must apply a timeout. */
    public void close() throws IOException {
        election.stop();
        snapshots.stop();
        if (started) { // otherwise the log may not be open
            markUpdater.run();
            CacheEvictionStopper.stop(division.getRaftLog());
        }
        server.close();
        names.close(); // Ratis does not close a transport that never started
    }
}
