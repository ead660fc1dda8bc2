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

/** A simulated node. It runs the production replica code, with a simulated Raft log, network and clock. */
final class SimNode implements SimWorld.Process, Timeline, Clock {
    private static final Duration READ_ATTEMPT = Duration.ofMillis(250);
    private static final int IMAGE_EVERY = 50;
    private static final WatchLimits WATCHES = new WatchLimits(1_000, 1 << 20, 10);

    /** Log entries between consistency checks, which gives a check every one or two seconds. */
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

    // This field and the following ones are in-memory state, which a crash discards.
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
        disturb();
        cluster.reigns().goesOn(this);
        cluster.reigns().ended(this);
        parts.crashed(this);
    }

    /** Pauses the whole process, like a long garbage collection. Messages wait until it resumes. */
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

    /** Applies a log entry, and passes the results to the invariant checker. */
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

    /** Takes snapshots as a real node does: an image is retained only after a consistency check has verified it. */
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

    /** Corrupts a value in the in-memory state, and returns the current log index. */
    long damage() {
        alive(memory).damage();
        return views().current().image().logIndex();
    }

    /** Returns false if this node's state has diverged from a majority, in which case it must not lead. */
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

    /** Performs a linearizable read. */
    CompletableFuture<CatalogView> read(Duration budget) {
        return alive(reads).await(budget).thenApply(view -> {
            if (!isTrusted()) {
                throw new IllegalStateException("the state differs");
            }
            return view;
        });
    }

    /** Returns the staleness that this node would report for a local read, or empty if it is unknown. */
    OptionalLong ageMillis() {
        return alive(reads).ageMillis();
    }

    /** Returns false while this node's state has diverged. */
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

    /** Queues the renewal of a lease for the next tick. */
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

    /** Returns the error to throw if an entry that this node considered committed is overwritten. */
    AssertionError overwritten(long index) {
        return cluster.witness().overwritten(this, index);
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
