package io.serviceregistry.node.sim;

import io.serviceregistry.node.agreement.OwnState;
import io.serviceregistry.node.codec.CommittedEntries;
import io.serviceregistry.node.codec.EntryCodec;
import io.serviceregistry.node.core.command.Entry;
import io.serviceregistry.node.core.command.Result;
import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.lease.RenewalBatcher;
import io.serviceregistry.node.replica.Replica;
import io.serviceregistry.node.replica.ReplicaSettings;
import io.serviceregistry.node.replica.ReplicaState;
import io.serviceregistry.node.replica.ReplicaThreads;
import io.serviceregistry.node.replication.EventLoops;
import io.serviceregistry.node.replication.LogApplier;
import io.serviceregistry.node.replication.Peers.ForwardedCommand;
import io.serviceregistry.node.replication.Peers.ForwardedOutcome;
import io.serviceregistry.node.replication.Peers.ReadIndexAnswer;
import io.serviceregistry.node.replication.Views;
import io.serviceregistry.node.replication.WritePath;
import io.serviceregistry.node.sim.SimRaft.Promise;
import io.serviceregistry.node.testkit.ManualScheduler;
import io.serviceregistry.node.testkit.Timeline;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.watch.WatchFilter;
import io.serviceregistry.node.watch.WatchLimits;
import io.serviceregistry.node.watch.WatchStart;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** One node: what is real in it is everything but the log, the network and time. */
final class SimNode implements SimWorld.Process, Timeline, Clock {
    private static final Duration READ_ATTEMPT = Duration.ofMillis(250);
    private static final int IMAGE_EVERY = 50;
    private static final WatchLimits WATCHES = new WatchLimits(1_000, 1 << 20, 10);

    /** A comparison every second or two. */
    static final int COMPARE_EVERY = 20;

    private final CommittedEntries entries = new CommittedEntries();
    private final SimCluster cluster;
    private final SimWorld world;
    private final String id;
    private final SimRaft raft;
    private final SimParts parts;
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
    private StateImage image = StateImage.empty();
    private @Nullable StateImage candidate;

    // What a crash takes away.
    private @Nullable SimState memory;
    private @Nullable ReplicaState made;
    private @Nullable Replica replica;
    private @Nullable SimReads reads;

    SimNode(SimCluster cluster, String id) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.id = id;
        this.parts = cluster.bug();
        this.raft = new SimRaft(world, cluster.network(), this, cluster.reigns());
        // Monotonic clocks of different machines have nothing in common.
        this.clockOffsetNanos = world.between(-1_000_000, 1_000_000);
    }

    /** Starts, from the last image and the log. */
    void start() {
        others = cluster.othersOf(this);
        life++;
        starts++;
        up = true;
        disturb();
        candidate = null;
        Executor completions = task -> world.after(world.below(1_000_000), this, task);
        // Each call starts on one of two event loops, or on another thread.
        Executor first = task -> world.after(world.below(1_000_000), this, task);
        Executor second = task -> world.after(world.below(100_000), this, task);
        EventLoops loops = () -> switch (world.below(3)) {
            case 0 -> first;
            case 1 -> second;
            default -> null;
        };
        ReplicaThreads threads =
                new ReplicaThreads(new ManualScheduler(this), completions, loops, Runnable::run, Runnable::run);
        ReplicaSettings settings = new ReplicaSettings(
                id, FeatureLevel.NEWEST, COMPARE_EVERY, WATCHES, cluster.writeConfig(), READ_ATTEMPT, false);
        ReplicaState state =
                new ReplicaState(settings, threads, found -> cluster.witness().judged(this, found));
        made = state;
        parts.made(state);
        Replica whole = new Replica(
                settings, state, parts.replicator(this), raft, parts.peers(cluster.network(), this), this, threads);
        replica = whole;
        reads = parts.reads(whole.barrier(), this);
        memory = new SimState(this, parts.restored(image));
        state.applier().restore(memory);
        var unused = state.watches()
                .watch(
                        new WatchStart(views().current(), Optional.empty(), newest -> Optional.empty()),
                        new WatchFilter("default", new TreeSet<>(), instance -> true),
                        new SimWatcher(this));
        raft.start(image.logIndex());
        world.after(world.between(0, 5), this, () -> propose(whole.writes()));
        world.after(world.between(0, 50), this, () -> tickRenewals(whole.renewals()));
        world.after(world.between(0, 50), this, this::leaveLeadingToOthers);
    }

    private void propose(WritePath path) {
        world.after(world.between(4, 7), this, () -> propose(path));
        for (int i = 0; i < 8 && world.nowNanos() >= proposerBusyUntilNanos && path.work(); i++) {
            // goes on while there is something to do
        }
    }

    private void tickRenewals(RenewalBatcher batcher) {
        world.after(50 * SimWorld.MILLI, this, () -> tickRenewals(batcher));
        batcher.tick();
    }

    /** Dies; what it wrote stays. */
    void crash() {
        life++;
        up = false;
        stoppedUntilNanos = 0;
        disturb();
        cluster.reigns().goesOn(this);
        cluster.reigns().ended(this);
        parts.crashed(this);
    }

    /** Stops as a whole, as for a collection of garbage; messages wait. */
    void stop(long nanos) {
        stoppedUntilNanos = Math.max(stoppedUntilNanos, world.nowNanos() + nanos);
        disturbFor(nanos);
        cluster.reigns().stopped(this);
        world.after(nanos, () -> {
            if (stoppedUntilNanos <= world.nowNanos()) {
                cluster.reigns().goesOn(this);
            }
        });
    }

    /** Applies an entry of the log, and shows what came of it. */
    void apply(SimLogEntry logged, @Nullable Promise promise, boolean more) {
        LogApplier applier = alive(made).applier();
        SimState state = alive(memory);
        Entry entry = logged.entry();
        StateImage now;
        if (entry == null) {
            now = applier.skipTo(logged.term(), logged.index());
        } else {
            entry = entries.read(ByteBuffer.wrap(EntryCodec.encode(entry)), promise == null ? null : entry);
            state.expect(entry);
            now = applier.apply(logged.term(), logged.index(), entry, promise == null ? null : promise.results(), more);
        }
        cluster.witness().applied(this, logged, state.results(), state.changes(), now);
        keepImage(now);
    }

    /** Keeps an image as a node keeps its snapshots: of a state that was compared and found right. */
    private void keepImage(StateImage now) {
        OwnState judge = judge();
        if (!judge.isTrusted()) {
            candidate = null;
            return;
        }
        if (candidate == null && now.logIndex() % IMAGE_EVERY == 0) {
            candidate = now;
        }
        if (candidate != null && judge.agreedIndex() >= candidate.logIndex()) {
            image = candidate;
            candidate = null;
        }
    }

    /** A value in memory changes by itself; at which index. */
    long damage() {
        alive(memory).damage();
        return views().current().image().logIndex();
    }

    /** A node whose state is wrong, while that of a majority is right, leaves leading to others. */
    boolean mayStandForElection() {
        return judge().divergence()
                .filter(found -> found.majorityDigest() != null)
                .isEmpty();
    }

    private void leaveLeadingToOthers() {
        world.after(world.between(20, 60), this, this::leaveLeadingToOthers);
        if (!mayStandForElection()) {
            raft.abdicate();
        }
    }

    CompletableFuture<List<ForwardedOutcome>> forwarded(List<ForwardedCommand> commands) {
        List<CompletableFuture<ForwardedOutcome>> outcomes =
                commands.stream().map(writes()::submitForwarded).toList();
        return CompletableFuture.allOf(outcomes.toArray(new CompletableFuture<?>[0]))
                .thenApply(all -> outcomes.stream().map(CompletableFuture::join).toList());
    }

    CompletableFuture<ReadIndexAnswer> readIndexAsked(String callerId, long term) {
        return alive(replica).readIndexes().readIndex(callerId, term);
    }

    /** A linearizable read. */
    CompletableFuture<CatalogView> read(Duration budget) {
        return alive(reads).await(budget).thenApply(view -> {
            if (!isTrusted()) {
                throw new IllegalStateException("the state differs");
            }
            return view;
        });
    }

    /** How old what this node has may be, as it would say of a local read. */
    OptionalLong ageMillis() {
        return alive(reads).ageMillis();
    }

    /** False while the state of this node counts as wrong. */
    boolean isTrusted() {
        return judge().isTrusted();
    }

    OptionalLong digestAt(long logIndex) {
        return alive(made).notes().at(logIndex);
    }

    OwnState judge() {
        return alive(made).judged();
    }

    WritePath writes() {
        return alive(replica).writes();
    }

    /** Renews a lease with the next tick. */
    CompletableFuture<Result> renew(long leaseId) {
        return parts.loses(this)
                ? new CompletableFuture<>()
                : alive(replica).renewals().renew(new long[] {leaseId});
    }

    Views views() {
        return alive(made).views();
    }

    SimRaft raft() {
        return raft;
    }

    SimParts parts() {
        return parts;
    }

    /** Another entry takes the place of one that this node took for committed. */
    AssertionError overwritten(long index) {
        return cluster.witness().overwritten(this, index);
    }

    SimWorld world() {
        return world;
    }

    /** The index up to which its snapshot holds everything. */
    long imageIndex() {
        return image.logIndex();
    }

    /** The latest registry time that apply lets an entry have now. */
    long latestTimeMillis() {
        return views().current().image().timeMillis() + RegistryState.MAX_TIME_STEP_MILLIS;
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

    /** Something happened to this node, or to a link of it, that may cost messages or time. */
    void disturb() {
        disturbFor(0);
    }

    private void disturbFor(long nanos) {
        disturbedUntilNanos = Math.max(disturbedUntilNanos, world.nowNanos() + nanos);
    }

    /** Until when something was, or will be, not as it should be. */
    long disturbedUntilNanos() {
        // One that is not trusted serves nobody, and with two of three like that nobody does.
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

    /** The thread that proposes may be stopped between its decision and the append. */
    long proposerStallNanos() {
        if (cluster.isQuiet() || !world.oneIn(400)) {
            return 0;
        }
        long nanos = world.between(5, 1_500);
        proposerBusyUntilNanos = world.nowNanos() + nanos;
        disturbFor(nanos);
        return nanos;
    }

    /** How often it was started: its memory is new each time. */
    long starts() {
        return starts;
    }

    @Override
    public long life() {
        return life;
    }

    @Override
    public long stoppedUntilNanos() {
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

    private static <T> T alive(@Nullable T part) {
        if (part == null) {
            throw new IllegalStateException("never started");
        }
        return part;
    }
}
