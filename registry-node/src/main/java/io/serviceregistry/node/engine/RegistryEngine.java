package io.serviceregistry.node.engine;

import io.serviceregistry.node.consistency.BootstrapIdProposer;
import io.serviceregistry.node.consistency.ConsistencyChecker;
import io.serviceregistry.node.consistency.FeatureLevelRaiser;
import io.serviceregistry.node.consistency.UpgradeBackup;
import io.serviceregistry.node.lease.AbandonedImportExpirer;
import io.serviceregistry.node.lease.CriticalInstanceRemover;
import io.serviceregistry.node.lease.LeaseExpirer;
import io.serviceregistry.node.lease.OverrideAndGrantExpirer;
import io.serviceregistry.node.lease.RenewalBatcher;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.PeerFeatureLevels;
import io.serviceregistry.node.replication.PeerTransport;
import io.serviceregistry.node.replication.Replicator;
import io.serviceregistry.node.replication.read.CoalescedReadBarrier;
import io.serviceregistry.node.replication.read.ReadIndexHandler;
import io.serviceregistry.node.replication.write.LeaderTask;
import io.serviceregistry.node.replication.write.WritePath;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.traffic.ShareCorrector;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;

/**
 * The part of a node that needs no disk or network: the applied state, the write path, the read barrier and the leader tasks.
 *
 * <p>It depends only on interfaces, a clock and executors, so nodes, the simulation and tests run the same code. It has no static state, so
 * a process may run several engines.
 */
public final class RegistryEngine {
    private final AppliedState state;
    private final WritePath writes;
    private final RenewalBatcher renewals;
    private final ReadIndexHandler readIndexes;
    private final CoalescedReadBarrier barrier;

    /**
     * Creates the write path and the read barrier for {@code state}.
     *
     * @param log the log whose entries are applied to {@code state}
     * @param replicaLevelLimit returns the feature level to which the read replicas allow the given one to rise
     * @param otherTasks the leader tasks that need more than the engine
     */
    public <P extends PeerTransport & PeerFeatureLevels> RegistryEngine(
            EngineSettings settings,
            AppliedState state,
            Replicator log,
            ConsensusView consensus,
            P peers,
            Clock clock,
            EngineThreads threads,
            IntUnaryOperator replicaLevelLimit,
            UpgradeBackup upgradeBackup,
            LeaderTask... otherTasks) {
        this.state = state;
        LeaseExpirer expirer = new LeaseExpirer();
        CriticalInstanceRemover remover = new CriticalInstanceRemover();
        // These subscribers only queue keys for the proposer thread.
        state.feed().subscribe(expirer, Runnable::run);
        state.feed().subscribe(remover, Runnable::run);
        this.writes = new WritePath(
                log,
                consensus,
                peers,
                state.views(),
                Stream.concat(
                                Stream.of(
                                        expirer,
                                        remover,
                                        new OverrideAndGrantExpirer(),
                                        new ShareCorrector(clock),
                                        new AbandonedImportExpirer(),
                                        new AccessControlEnabler(settings.enforceAccess()),
                                        new KeyValueLimitsProposer(settings.keyValueLimits()),
                                        new ConsistencyChecker(state.digests(), consensus, peers, clock),
                                        new FeatureLevelRaiser(
                                                settings.levels(),
                                                consensus,
                                                peers,
                                                replicaLevelLimit,
                                                upgradeBackup,
                                                clock),
                                        new BootstrapIdProposer(clock)),
                                Stream.of(otherTasks))
                        .toList(),
                settings.writes(),
                clock,
                threads.timer(),
                threads.completions(),
                threads.loops());
        this.renewals = new RenewalBatcher(writes);
        this.readIndexes =
                new ReadIndexHandler(consensus, peers, CoalescedReadBarrier.RESPONSE_TIMEOUT, clock, threads.timer());
        this.barrier = new CoalescedReadBarrier(
                consensus,
                readIndexes,
                peers,
                writes,
                state.views(),
                clock,
                threads.timer(),
                threads.completions(),
                threads.loops(),
                settings.readIndexTimeout());
        state.dispatcher().onLeadership(writes::wake);
        state.feed().subscribe(new LeaseExpiryLogger(() -> barrier.ageMillis().isPresent()), threads.completions());
    }

    /** Returns the state that results from the log entries applied on this node. */
    public AppliedState state() {
        return state;
    }

    /** Returns the write path. The owner of this engine must drive it from one thread. */
    public WritePath writes() {
        return writes;
    }

    /** Returns the batcher of lease renewals. The owner of this engine must tick it from one thread. */
    public RenewalBatcher renewals() {
        return renewals;
    }

    /** Returns the barrier for linearizable reads. */
    public CoalescedReadBarrier barrier() {
        return barrier;
    }

    /** Returns the handler that serves read index requests while this node is the leader. */
    public ReadIndexHandler readIndexes() {
        return readIndexes;
    }
}
