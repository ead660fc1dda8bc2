package io.serviceregistry.node.replica;

import io.serviceregistry.node.agreement.Founder;
import io.serviceregistry.node.agreement.LevelRaiser;
import io.serviceregistry.node.agreement.StateComparer;
import io.serviceregistry.node.lease.DueEnder;
import io.serviceregistry.node.lease.RenewalBatcher;
import io.serviceregistry.node.replication.CoalescedReadBarrier;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.Peers;
import io.serviceregistry.node.replication.ReadIndexLeader;
import io.serviceregistry.node.replication.Replicator;
import io.serviceregistry.node.replication.SupportedLevels;
import io.serviceregistry.node.replication.WritePath;
import io.serviceregistry.node.time.Clock;
import java.util.List;

/**
 * One replicated registry, as one node has it: what the log has made here, the way into the log, and what the leader does by itself.
 *
 * <p>Made of ports, a clock and threads, so that a node, the simulation and tests have the same one. Nothing in it is one for each
 * process: a process may have several.
 */
public final class Replica {
    private final ReplicaState state;
    private final WritePath writes;
    private final RenewalBatcher renewals;
    private final ReadIndexLeader readIndexes;
    private final CoalescedReadBarrier barrier;

    /**
     * Puts the way into the log before a state.
     *
     * @param log what the state's applier is fed from
     * @param peers the way to the other nodes
     */
    public <P extends Peers & SupportedLevels> Replica(
            ReplicaSettings settings,
            ReplicaState state,
            Replicator log,
            ConsensusView consensus,
            P peers,
            Clock clock,
            ReplicaThreads threads) {
        this.state = state;
        this.writes = new WritePath(
                log,
                consensus,
                peers,
                state.views(),
                List.of(
                        state.expirer(),
                        state.remover(),
                        new DueEnder(),
                        new Closer(settings.closes()),
                        new StateComparer(state.notes(), consensus, peers, clock),
                        new LevelRaiser(settings.supportedLevel(), consensus, peers, clock),
                        new Founder(clock)),
                settings.writes(),
                clock,
                threads.timer(),
                threads.completions(),
                threads.loops());
        this.renewals = new RenewalBatcher(writes);
        this.readIndexes = new ReadIndexLeader(consensus, peers, settings.readAttempt(), clock, threads.timer());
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
                settings.readAttempt());
        state.reports().tell(writes::wake, () -> barrier.ageMillis().isPresent());
    }

    /** What the log has made here. */
    public ReplicaState state() {
        return state;
    }

    /** The way into the log. A thread of its owner takes its turns. */
    public WritePath writes() {
        return writes;
    }

    /** The way of renewals into the log. A thread of its owner ticks. */
    public RenewalBatcher renewals() {
        return renewals;
    }

    /** What linearizable reads wait for. */
    public CoalescedReadBarrier barrier() {
        return barrier;
    }

    /** Says on the leader how far the log is committed. */
    public ReadIndexLeader readIndexes() {
        return readIndexes;
    }
}
