package io.serviceregistry.node.sim;

import io.serviceregistry.node.api.cluster.OverloadReporter;
import io.serviceregistry.node.api.cluster.OverloadTracker;
import io.serviceregistry.node.codec.CommittedEntryReader;
import io.serviceregistry.node.codec.LogEntryCodec;
import io.serviceregistry.node.config.cluster.ReplicaId;
import io.serviceregistry.node.consistency.LocalStateVerifier;
import io.serviceregistry.node.consistency.UpgradeBackup;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.kernel.StateMachineKernel;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.engine.AppliedState;
import io.serviceregistry.node.engine.EngineSettings;
import io.serviceregistry.node.engine.EngineThreads;
import io.serviceregistry.node.engine.RegistryEngine;
import io.serviceregistry.node.lease.RenewalBatcher;
import io.serviceregistry.node.net.limits.ClientBacklog;
import io.serviceregistry.node.net.limits.ClientShedding;
import io.serviceregistry.node.replica.source.ReplicaDirectory;
import io.serviceregistry.node.replica.source.ReplicaWaitRecorder;
import io.serviceregistry.node.replication.EventLoopLookup;
import io.serviceregistry.node.replication.FeatureLevelSupport;
import io.serviceregistry.node.replication.LogApplier;
import io.serviceregistry.node.replication.PeerTransport.ForwardedCommand;
import io.serviceregistry.node.replication.PeerTransport.ForwardedOutcome;
import io.serviceregistry.node.replication.PeerTransport.ReadIndexResult;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.replication.suspension.Suspension;
import io.serviceregistry.node.replication.write.WritePath;
import io.serviceregistry.node.sim.SimRaft.Proposal;
import io.serviceregistry.node.testkit.ManualScheduler;
import io.serviceregistry.node.testkit.VirtualTimeline;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.watch.WatchFilter;
import io.serviceregistry.node.watch.WatchLimits;
import io.serviceregistry.node.watch.WatchStartPoint;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** A simulated voter or read replica. It runs the production engine code, with a simulated Raft log, network and clock. */
final class SimNode implements SimWorld.Process, VirtualTimeline, Clock {
    private static final Duration READ_INDEX_TIMEOUT = Duration.ofMillis(250);
    private static final int IMAGE_EVERY = 50;
    private static final WatchLimits WATCHES = new WatchLimits(1_000, 1 << 20, 10);

    /** Log entries between consistency checks, which gives a check every one or two seconds. */
    static final int COMPARE_EVERY = 20;

    private final CommittedEntryReader entries = new CommittedEntryReader();
    private final SimCluster cluster;
    private final SimWorld world;
    private final String id;
    private final SimRaft raft;
    private final SimBugHooks hooks;
    private final long clockOffsetNanos;
    private List<SimNode> others = List.of();
    private long life;
    private long starts;
    private boolean up;
    private long stoppedUntilNanos;
    private long disturbedUntilNanos;
    private long membershipChangesUntilNanos;
    private long slowApplyUntilNanos;
    private long proposerBusyUntilNanos;
    private long overloadedUntilNanos;
    private StateImage image = StateImage.empty();
    private @Nullable StateImage candidate;

    // This field and the following ones are in-memory state, which a crash discards.
    private @Nullable SimState memory;
    private @Nullable AppliedState appliedState;
    private @Nullable RegistryEngine engine;
    private @Nullable SimReadBarrier reads;
    private @Nullable OverloadTracker overloads;
    private @Nullable ReplicaDirectory replicas;

    SimNode(SimCluster cluster, String id) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.id = id;
        this.hooks = cluster.bug();
        this.raft = new SimRaft(world, cluster.network(), this, cluster.leadership());
        // The monotonic clocks of different machines have unrelated origins.
        this.clockOffsetNanos = world.between(-1_000_000, 1_000_000);
    }

    /** Starts the node from its last snapshot and its log. */
    void start() {
        others = cluster.othersOf(this);
        life++;
        starts++;
        up = true;
        disturb();
        candidate = null;
        Executor completions = task -> world.after(world.below(1_000_000), this, task);
        // Each call starts on one of two event loops, or on a thread that is not an event loop.
        Executor first = task -> world.after(world.below(1_000_000), this, task);
        Executor second = task -> world.after(world.below(100_000), this, task);
        EventLoopLookup loops = () -> switch (world.below(3)) {
            case 0 -> first;
            case 1 -> second;
            default -> null;
        };
        EngineThreads threads =
                new EngineThreads(new ManualScheduler(this), completions, loops, Runnable::run, Runnable::run);
        EngineSettings settings = new EngineSettings(
                id,
                () -> new FeatureLevelSupport(FeatureLevel.NEWEST, false),
                COMPARE_EVERY,
                WATCHES,
                cluster.writeConfig(),
                READ_INDEX_TIMEOUT,
                false,
                null);
        AppliedState state =
                new AppliedState(settings, threads, found -> cluster.checker().onDivergenceChange(this, found));
        appliedState = state;

        replicas = new ReplicaDirectory(cluster.minReadyReplicas(), this::onShortage, this);
        RegistryEngine whole = new RegistryEngine(
                settings,
                state,
                hooks.replicator(this),
                raft,
                hooks.peers(cluster.network(), this),
                this,
                threads,
                level -> FeatureLevel.NEWEST,
                UpgradeBackup.NONE,
                new ReplicaWaitRecorder(replicas, this));
        engine = whole;
        hooks.onEngineCreated(state);
        reads = hooks.reads(whole.barrier(), this);
        memory = new SimState(this, hooks.alterSnapshot(image));
        state.applier().restore(memory);
        var unused = state.watches()
                .watch(
                        new WatchStartPoint(views().current(), Optional.empty(), newest -> Optional.empty()),
                        new WatchFilter("default", new TreeSet<>(), instance -> true),
                        new SimWatcher(this));
        raft.start(image.logIndex());
        world.after(world.between(0, 5), this, () -> propose(whole.writes()));
        world.after(world.between(0, 50), this, () -> tickRenewals(whole.renewals()));
        world.after(world.between(0, 50), this, this::stepDownIfDiverged);
        overloads = new OverloadTracker(
                raft,
                id -> other(id).isRunning() && cluster.network().connects(this, other(id)),
                () -> replicas().status().readyIds(),
                writes()::suspendExpiry,
                this);
        ClientBacklog backlog = new ClientBacklog(this);
        backlog.attach(List.of(this::executeClientCall), () -> false);
        OverloadReporter overload = new OverloadReporter(
                backlog,
                new ClientShedding(this),
                raft,
                () -> false,
                id -> onOverload(this),
                id -> notifyOfOverload(other(id)));
        world.after(world.between(0, 500), this, () -> tickOverload(overload));
        if (isReplica()) {
            new SimReplicaLink(cluster, this).start();
        } else {
            replicas().whenInUse(() -> world.after(0, this, this::tickReplicas));
        }
    }

    private void tickReplicas() {
        world.after(ReplicaDirectory.TICK.toNanos(), this, this::tickReplicas);
        replicas().tick();
    }

    private void onShortage(Suspension shortage) {
        if (!hooks.ignoresMissingReplicas()) {
            writes().suspendExpiry(shortage);
        }
    }

    ReplicaDirectory replicas() {
        return requireStarted(replicas);
    }

    boolean isReplica() {
        return ReplicaId.matches(id);
    }

    private void tickOverload(OverloadReporter reporter) {
        world.after(ClientBacklog.TICK.toNanos(), this, () -> tickOverload(reporter));
        reporter.tick();
    }

    /** The response is not simulated, because simulated clients leave a node only after a timeout. */
    private CompletableFuture<Boolean> notifyOfOverload(SimNode leader) {
        cluster.network().send(this, leader, () -> leader.onOverload(this));
        return new CompletableFuture<>();
    }

    private void onOverload(SimNode member) {
        if (!hooks.ignoresOverload(this, member)) {
            var unused = Objects.requireNonNull(overloads).onReport(member.id());
        }
    }

    /** Delays the calls of clients until the overload ends. Raft and the calls of other nodes are not affected. */
    void overload(long nanos) {
        overloadedUntilNanos = Math.max(overloadedUntilNanos, world.nowNanos() + nanos);
    }

    boolean isOverloaded() {
        return world.nowNanos() < overloadedUntilNanos;
    }

    /** Runs a task as the pool for client calls does. Must be called from an event of this node. */
    void executeClientCall(Runnable task) {
        if (isOverloaded()) {
            world.after(overloadedUntilNanos - world.nowNanos(), this, () -> executeClientCall(task));
        } else {
            task.run();
        }
    }

    private void propose(WritePath path) {
        world.after(world.between(4, 7), this, () -> propose(path));
        for (int i = 0; i < 8 && world.nowNanos() >= proposerBusyUntilNanos && path.runOnce(); i++) {
            // repeat while there is work
        }
    }

    private void tickRenewals(RenewalBatcher batcher) {
        world.after(50 * SimWorld.MILLI, this, () -> tickRenewals(batcher));
        batcher.tick();
    }

    /** Crashes the node. Its log and snapshot survive. */
    void crash() {
        life++;
        up = false;
        stoppedUntilNanos = 0;
        overloadedUntilNanos = 0;
        disturb();
        cluster.leadership().resumed(this);
        cluster.leadership().ended(this);
        hooks.onCrash(this);
    }

    /** Pauses the whole process, like a long garbage collection. Messages wait until it resumes. */
    void pause(long nanos) {
        stoppedUntilNanos = Math.max(stoppedUntilNanos, world.nowNanos() + nanos);
        disturbFor(nanos);
        cluster.leadership().paused(this);
        world.after(nanos, () -> {
            if (stoppedUntilNanos <= world.nowNanos()) {
                cluster.leadership().resumed(this);
            }
        });
    }

    /** Applies a log entry, and passes the results to the invariant checker. */
    void apply(SimLogEntry logged, @Nullable Proposal proposal, boolean more) {
        LogApplier applier = requireStarted(appliedState).applier();
        SimState state = requireStarted(memory);
        LogEntry entry = logged.entry();
        StateImage now;
        if (entry == null) {
            now = applier.skipTo(logged.term(), logged.index());
        } else {
            entry = entries.read(ByteBuffer.wrap(LogEntryCodec.encode(entry)), proposal == null ? null : entry);
            state.expect(entry);
            now = applier.apply(
                    logged.term(), logged.index(), entry, proposal == null ? null : proposal.results(), more);
        }
        cluster.checker().onApply(this, logged, state.results(), state.changes(), now);
        maybeSnapshot(now);
    }

    /** Takes snapshots as a real node does: an image is retained only after a consistency check has verified it. */
    private void maybeSnapshot(StateImage now) {
        LocalStateVerifier verifier = verifier();
        if (!verifier.isTrusted()) {
            candidate = null;
            return;
        }
        if (candidate == null && now.logIndex() % IMAGE_EVERY == 0) {
            candidate = now;
        }
        if (candidate != null && verifier.verifiedIndex() >= candidate.logIndex()) {
            image = candidate;
            candidate = null;
        }
    }

    /** Corrupts a value in the in-memory state, and returns the current log index. */
    long corruptState() {
        requireStarted(memory).corrupt();
        return views().current().image().logIndex();
    }

    /** Returns false if this node's state has diverged from a majority, in which case it must not lead. */
    boolean isElectable() {
        return verifier()
                .divergence()
                .filter(found -> found.majorityDigest() != null)
                .isEmpty();
    }

    private void stepDownIfDiverged() {
        world.after(world.between(20, 60), this, this::stepDownIfDiverged);
        if (!isElectable()) {
            raft.stepDown();
        }
    }

    CompletableFuture<List<ForwardedOutcome>> forwarded(List<ForwardedCommand> commands) {
        List<CompletableFuture<ForwardedOutcome>> outcomes =
                commands.stream().map(writes()::submitForwarded).toList();
        return CompletableFuture.allOf(outcomes.toArray(new CompletableFuture<?>[0]))
                .thenApply(all -> outcomes.stream().map(CompletableFuture::join).toList());
    }

    CompletableFuture<ReadIndexResult> onReadIndex(String callerId, long term) {
        return requireStarted(engine).readIndexes().readIndex(callerId, term);
    }

    /** Performs a linearizable read. */
    CompletableFuture<CatalogView> read(Duration timeout) {
        return requireStarted(reads).await(timeout).thenApply(view -> {
            if (!isTrusted()) {
                throw new IllegalStateException("the state differs");
            }
            return view;
        });
    }

    /** Returns the staleness that this node would report for a local read, or empty if it is unknown. */
    OptionalLong ageMillis() {
        return requireStarted(reads).ageMillis();
    }

    /** Returns false while this node's state has diverged. */
    boolean isTrusted() {
        return verifier().isTrusted();
    }

    OptionalLong digestAt(long logIndex) {
        return requireStarted(appliedState).digests().at(logIndex);
    }

    LocalStateVerifier verifier() {
        return requireStarted(appliedState).verifier();
    }

    WritePath writes() {
        return requireStarted(engine).writes();
    }

    /** Queues the renewal of a lease for the next tick. */
    CompletableFuture<CommandResult> renew(long leaseId) {
        return hooks.dropsRenewal(this)
                ? new CompletableFuture<>()
                : requireStarted(engine).renewals().renew(new long[] {leaseId});
    }

    ViewPublisher views() {
        return requireStarted(appliedState).views();
    }

    SimRaft raft() {
        return raft;
    }

    SimBugHooks hooks() {
        return hooks;
    }

    /** Returns the error to throw if an entry that this node considered committed is overwritten. */
    AssertionError overwritten(long index) {
        return cluster.checker().overwritten(this, index);
    }

    SimWorld world() {
        return world;
    }

    /** Returns the log index of this node's snapshot. */
    long imageIndex() {
        return image.logIndex();
    }

    /** Returns the latest registry time that the state machine would accept for the next entry. */
    long latestTimeMillis() {
        return views().current().image().timeMillis() + StateMachineKernel.MAX_TIME_STEP_MILLIS;
    }

    String id() {
        return id;
    }

    boolean isUp() {
        return up;
    }

    boolean isRunning() {
        return up && stoppedUntilNanos <= world.nowNanos();
    }

    List<SimNode> others() {
        return others;
    }

    SimNode other(String nodeId) {
        return cluster.node(nodeId);
    }

    SortedSet<String> voters() {
        SortedSet<String> voters = new TreeSet<>();
        cluster.nodes().forEach(node -> voters.add(node.id()));
        return voters;
    }

    /** Records that this node or one of its links had a disruption that may have lost or delayed messages. */
    void disturb() {
        disturbFor(0);
    }

    private void disturbFor(long nanos) {
        disturbedUntilNanos = Math.max(disturbedUntilNanos, world.nowNanos() + nanos);
    }

    /** Returns the end time of this node's latest disruption, which may be in the future. */
    long disturbedUntilNanos() {
        // A diverged node serves no clients, so it counts as disrupted. With two such nodes out of three, the cluster
        // is unavailable.
        return isTrusted() ? disturbedUntilNanos : Math.max(disturbedUntilNanos, world.nowNanos());
    }

    void changeMembership(long nanos) {
        membershipChangesUntilNanos = world.nowNanos() + nanos;
    }

    boolean membershipChanges() {
        return world.nowNanos() < membershipChangesUntilNanos;
    }

    void applySlowly(long nanos) {
        slowApplyUntilNanos = world.nowNanos() + nanos;
        disturbFor(nanos + 500 * SimWorld.MILLI);
    }

    long applyDelayNanos() {
        if (world.nowNanos() < slowApplyUntilNanos) {
            return world.between(20, 500);
        }
        return world.between(0, 2);
    }

    /** Returns the length of a random stall of the proposer thread between building an entry and appending it; usually 0. */
    long proposerStallNanos() {
        if (cluster.isQuiet() || !world.oneIn(400)) {
            return 0;
        }
        long nanos = world.between(5, 1_500);
        proposerBusyUntilNanos = world.nowNanos() + nanos;
        disturbFor(nanos);
        return nanos;
    }

    /** Returns the number of times that this node has started. Each start rebuilds its in-memory state. */
    long starts() {
        return starts;
    }

    @Override
    public long incarnation() {
        return life;
    }

    @Override
    public long pausedUntilNanos() {
        return stoppedUntilNanos;
    }

    @Override
    public long nowNanos() {
        return world.nowNanos() + clockOffsetNanos;
    }

    @Override
    public void at(long nanos, Runnable task) {
        world.after(nanos - nowNanos(), this, task);
    }

    @Override
    public long monotonicNanos() {
        return nowNanos();
    }

    @Override
    public long wallMillis() {
        return world.nowNanos() / SimWorld.MILLI;
    }

    private static <T> T requireStarted(@Nullable T part) {
        if (part == null) {
            throw new IllegalStateException("never started");
        }
        return part;
    }
}
