package io.serviceregistry.node.raft;

import io.serviceregistry.node.config.Member;
import io.serviceregistry.node.disk.NodeDisk;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.Electorate;
import io.serviceregistry.node.replication.Replicator;
import io.serviceregistry.node.replication.StoredEntries;
import io.serviceregistry.node.storage.Repairs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.util.ExitUtils;

/**
 * This node's member of the Raft group: builds it, starts it, stops it, and gives out the ports behind which it works.
 * Thread-safe.
 */
public final class RatisNode implements Electorate {
    /** Ratis keeps three snapshots and purges whole segments: a moment after the snapshot, and once more when it was busy. */
    private static final long[] PURGE_AFTER_MILLIS = {1_000, 10_000};

    /** One small fsync per second. {@link AcknowledgedMark} covers the time in between. */
    private static final long MARK_MILLIS = 1_000;

    private static final long LOOK_MILLIS = 1_000; // at followers, of a leader

    static {
        keepRatisFromEndingTheProcess();
    }

    private final MemberNames names;
    private final RaftServer server;
    private final RaftServer.Division division;
    private final BackgroundSnapshots snapshots;
    private final MarkRaiser raiseMark;
    private final VotingFence fence;
    private final Repairs repairs;
    private final RetainedLog retained;
    private final Executor snapshotWriter;
    private final RatisReplicator replicator;
    private final RatisConsensusView consensus;
    private final RatisDisk disk;
    private final Candidacy candidacy;
    private final PromptElection election;
    private final ScheduledExecutorService timer;
    private final RatisRequests requests;
    private final long electionTimeoutMillis;
    private volatile KnownMembers members;
    private volatile boolean started;

    /**
     * Builds the member; it does nothing before {@link #start}.
     *
     * @throws IOException when the storage cannot be used
     */
    public RatisNode(RaftSettings settings, RaftSurroundings surroundings) throws IOException {
        this(
                settings,
                surroundings,
                settings.joins() ? List.of() : settings.members(),
                guards(settings.nodeId()),
                RatisProperties.of(settings),
                EntryReading.AS_LOGGED);
    }

    /**
     * As above, with what tests choose.
     *
     * @param firstVoters the group as it began; empty for a member that joins one: a node that believes itself a voter could
     *     elect itself
     * @param interceptors see the calls of other nodes, the last one first
     */
    RatisNode(
            RaftSettings settings,
            RaftSurroundings surroundings,
            List<Member> firstVoters,
            List<? extends ServerInterceptor> interceptors,
            RaftProperties properties,
            EntryReading reading)
            throws IOException {
        this.timer = surroundings.timer();
        this.electionTimeoutMillis = settings.electionTimeoutMin().toMillis();
        this.snapshotWriter = surroundings.snapshotWriter();
        this.snapshots = new BackgroundSnapshots(
                settings,
                surroundings.applier().judge(),
                surroundings.clock(),
                snapshotWriter,
                surroundings.faults(),
                this::purgeLog);
        StorageRecovery recovered = StorageRecovery.run(
                settings.storageDir(), settings.clusterId(), firstVoters.size(), surroundings.preload());
        LowWaterMark lowWater = recovered.lowWater();
        this.fence = recovered.fence();
        this.repairs = recovered.repairs();
        TermOrderGuard order = TermOrderGuard.among(interceptors);
        RaftGroupId groupId = RaftGroupId.valueOf(groupUuid(settings.clusterId()));
        RatisStateMachine stateMachine =
                new RatisStateMachine(settings.clusterId(), surroundings, snapshots, recovered, reading, order);
        this.names = new MemberNames(surroundings.movedTo());
        Parameters parameters = NodeRpc.parameters(names, surroundings.tls(), surroundings.clock(), fence::isActive);
        GrpcConfigKeys.Server.setServicesCustomizer(parameters, (builder, types) -> {
            builder.intercept(new DuplicateAppendGuard(this::division));
            builder.intercept(new UnforcedEntries(() -> division().getRaftLog()));
            builder.intercept(recovered.acknowledged());
            builder.intercept(fence);
            builder.intercept(new CommitIndexGuard());
            builder.intercept(new SnapshotConfigurationGuard(
                    () -> consensus().commitIndex(), recovered.configuration(), surroundings.faults()));
            builder.intercept(new LateChunks(() -> division().getInfo().getCurrentTerm()));
            interceptors.forEach(builder::intercept);
            return RaftTls.secure(RaftPort.limit(builder, surroundings.room()), surroundings.tls());
        });
        this.server = RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf(settings.nodeId()))
                .setGroup(RaftGroup.valueOf(groupId, RaftPeers.of(firstVoters)))
                .setStateMachine(stateMachine)
                .setProperties(properties)
                .setParameters(parameters)
                .setOption(RaftStorage.StartupOption.RECOVER)
                .build();
        this.division = server.getDivision(groupId);
        this.requests = new RatisRequests(server, groupId, surroundings.requests());
        this.members = KnownMembers.of(division.getRaftConf());
        this.raiseMark = new MarkRaiser(lowWater, division, surroundings.faults());
        this.retained = new RetainedLog(division, lowWater.mark().index());
        this.replicator = new RatisReplicator(division);
        this.consensus = new RatisConsensusView(
                division, stateMachine, surroundings.applier().judge());
        this.disk = new RatisDisk(this, division, stateMachine);
        this.candidacy = new Candidacy(requests::pauseElections, timer);
        this.election = new PromptElection(
                server,
                division,
                settings,
                order,
                surroundings.clock(),
                new SplittableRandom(),
                () -> candidacy.stands() && !fence.isActive());
    }

    /** What stands before Ratis' handlers on every node. */
    static List<ServerInterceptor> guards(String nodeId) {
        return List.of(new ChunkOrder(), new TermOrderGuard(), new RecipientGuard(nodeId), new NodePortGuard());
    }

    /**
     * Ratis ends the process when its port is taken, and makes itself the judge of every uncaught exception in it. Both are
     * for whoever runs the node to decide.
     */
    private static void keepRatisFromEndingTheProcess() {
        Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
        ExitUtils.disableSystemExit();
        Thread.setDefaultUncaughtExceptionHandler(before);
    }

    /** A cluster's Raft group: the same on all its nodes, different from that of any other cluster. */
    static UUID groupUuid(String clusterId) {
        return UUID.nameUUIDFromBytes(("service-registry:" + clusterId).getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Joins the group.
     *
     * @throws IOException when the port is busy or the log cannot be read
     */
    public void start() throws IOException {
        server.start();
        started = true;
        retained.commitToMark();
        var unused = timer.scheduleWithFixedDelay(
                () -> snapshotWriter.execute(raiseMark), MARK_MILLIS, MARK_MILLIS, TimeUnit.MILLISECONDS);
        election.start(timer);
        var looks = timer.scheduleWithFixedDelay(
                () -> transport().look(division), LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private NamedMembers transport() {
        return (NamedMembers) server.getServerRpc();
    }

    /** Beside the log and not in it: it must still be there when the log is gone. */
    static Path lowWaterFile(Path storageDir) {
        return StorageRecovery.beside(storageDir, "low-water-mark");
    }

    /** Ratis' side of it, for tests that reach around the ports. */
    RaftServer.Division division() {
        return division;
    }

    /** The log. */
    public Replicator replicator() {
        return replicator;
    }

    /** The entries on this node's disk; readable after {@link #start}. */
    public StoredEntries storedEntries() {
        return retained;
    }

    /** What this node knows of its place in the cluster. */
    public ConsensusView consensus() {
        return consensus;
    }

    /** The disk that the log is on. */
    public NodeDisk disk() {
        return disk;
    }

    @Override
    public void stand(boolean stands) {
        if (stands) {
            candidacy.withdraw();
        } else {
            candidacy.object();
        }
    }

    /** Returns whether the log may lack entries that this node has acknowledged. */
    public boolean isRepairing() {
        return fence.isActive();
    }

    /** For {@link LogRepair}, and for tests that plant a bug. Blocks on the disk. */
    void liftFence() throws IOException {
        fence.lift();
    }

    /** Returns what was repaired in the Raft files at the start. */
    public Repairs repairs() {
        return repairs;
    }

    /** The index of the newest durable snapshot; 0 without one. */
    public long snapshotIndex() {
        return Math.max(0, snapshots.durableIndex());
    }

    /** The registry time of the newest durable snapshot, in milliseconds; 0 without one. */
    public long snapshotTimeMillis() {
        return snapshots.durableTimeMillis();
    }

    /** How long the last snapshot that this process wrote took to become durable; 0 before the first. */
    public long snapshotNanos() {
        return snapshots.writtenInNanos();
    }

    /**
     * Has a snapshot written before the node stops, so that its next start has little to apply.
     *
     * @param time until then; what would take longer is not begun
     * @return completes when it is durable, or at once when there is none to wait for
     */
    public CompletableFuture<Void> snapshotBeforeStop(Duration time) {
        return snapshots.beforeStop(time);
    }

    @Override
    public void membersMoved() {
        names.changed();
    }

    /** False once Ratis has given up this member, whatever the reason; it does not come back. */
    public boolean isAlive() {
        return division.getInfo().isAlive();
    }

    /** Returns whether a member is this node's leader or follower, and has been heard within the election timeout. Does not block. */
    public boolean isInContact(String nodeId) {
        if (!division.getInfo().getLifeCycleState().isRunning()) {
            return false;
        }
        RoleInfoProto role = division.getInfo().getRoleInfoProto();
        List<ServerRpcProto> contacts = role.hasFollowerInfo()
                ? List.of(role.getFollowerInfo().getLeaderInfo())
                : role.getLeaderInfo().getFollowerInfoList();
        return contacts.stream()
                .anyMatch(contact -> contact.getLastRpcElapsedTimeMs() < electionTimeoutMillis
                        && contact.getId().getId().toStringUtf8().equals(nodeId));
    }

    /** How the member is, for the watchdog. Does not block, whatever Ratis is stuck in. */
    public MemberCondition condition() {
        var info = division.getInfo();
        MemberCondition.Phase phase = switch (info.getLifeCycleState()) {
            case NEW, STARTING -> MemberCondition.Phase.WAITING;
            case RUNNING, PAUSING, PAUSED -> MemberCondition.Phase.MEMBER;
            case EXCEPTION, CLOSING, CLOSED -> MemberCondition.Phase.CLOSED;
        };
        boolean leads = phase == MemberCondition.Phase.MEMBER && info.isLeader();
        long replicated = transport().progress().measure(leads ? disk.acknowledged() : Map.of());
        return new MemberCondition(
                phase,
                leads,
                leads && info.isLeaderReady(),
                consensus.leaderId().isPresent(),
                info.getCurrentTerm(),
                consensus.commitIndex() + consensus.appliedIndex() + replicated);
    }

    /** Gives up leadership without naming a successor; works for a leader that is not ready, too. */
    public CompletableFuture<Void> stepDown(Duration timeout) {
        return requests.transferLeadership(null, timeout);
    }

    @Override
    public CompletableFuture<Void> transferLeadership(Optional<String> target, Duration timeout) {
        return requests.transferLeadership(RaftPeerId.valueOf(target.orElseGet(this::bestFollower)), timeout);
    }

    @Override
    public CompletableFuture<Void> changeVoters(Collection<Member> present, Collection<Member> voters) {
        return requests.changeVoters(present, voters);
    }

    @Override
    public List<Member> members() {
        RaftConfiguration configuration = division.getRaftConf();
        KnownMembers known = members;
        if (known.configuration() != configuration) {
            known = KnownMembers.of(configuration);
            members = known;
        }
        return known.list();
    }

    private record KnownMembers(RaftConfiguration configuration, List<Member> list) {
        static KnownMembers of(RaftConfiguration configuration) {
            Map<String, Member> all = new TreeMap<>();
            configuration
                    .getPreviousPeers()
                    .forEach(peer -> all.put(peer.getId().toString(), RaftPeers.member(peer)));
            configuration.getCurrentPeers().forEach(peer -> all.put(peer.getId().toString(), RaftPeers.member(peer)));
            return new KnownMembers(configuration, List.copyOf(all.values()));
        }
    }

    /** The follower that has most of the log on its disk: another would have to catch up first, while nobody takes writes. */
    private String bestFollower() {
        return disk.acknowledged().entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElse(consensus.nodeId());
    }

    /** Tells Ratis of a durable snapshot, so that it purges its log. It refuses while nothing was applied since: hence later. */
    private void purgeLog() {
        for (long delayMillis : PURGE_AFTER_MILLIS) {
            var unused = timer.schedule(requests::purge, delayMillis, TimeUnit.MILLISECONDS);
        }
    }

    /** True when another member leads and its first entry, which every leader logs at once, has not come yet. */
    private boolean awaitsFirstEntry() {
        var info = division.getInfo();
        if (!info.getLifeCycleState().isRunning() || !info.isFollower() || info.getLeaderId() == null) {
            return false; // Ratis may have no log to ask
        }
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        return last == null || last.getTerm() < info.getCurrentTerm();
    }

    /**
     * Leaves the group and closes the log, or what there is of a member that has not started. May hang inside Ratis: the caller
     * bounds it.
     */
    public void close() throws IOException {
        election.stop();
        snapshots.stop();
        if (started) { // else Ratis may have no log to ask
            raiseMark.run();
            CacheEviction.awaitIdle(division.getMemberId(), this::awaitsFirstEntry);
        }
        server.close();
        names.close(); // what never started Ratis leaves as it is
    }
}
