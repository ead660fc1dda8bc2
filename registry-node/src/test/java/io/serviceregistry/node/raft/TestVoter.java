package io.serviceregistry.node.raft;

import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.EventLoopLookup;
import io.serviceregistry.node.replication.PeerTransport;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.replication.read.CoalescedReadBarrier;
import io.serviceregistry.node.replication.read.ReadBarrier;
import io.serviceregistry.node.replication.read.ReadIndexHandler;
import io.serviceregistry.node.replication.write.WriteBatchConfig;
import io.serviceregistry.node.replication.write.WritePath;
import io.serviceregistry.node.replication.write.WriteQueueLimits;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.time.SystemClock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A real Raft member with a node's write path and read barrier, but without protocol servers. Thread-safe. */
final class TestVoter implements AutoCloseable {
    private static final Duration ATTEMPT = Duration.ofMillis(500);

    private final Clock clock = new SystemClock();
    private final TestRaftMember member;
    private final WritePath writes;
    private final ReadIndexHandler readIndexes;
    private final ReadBarrier barrier;
    private final Thread proposer;
    private volatile boolean stopped;

    TestVoter(TestRaftMember member, PeerTransport peers) {
        this.member = member;
        this.writes = new WritePath(
                member.replicator(),
                member.consensus(),
                peers,
                member.views(),
                List.of(),
                WriteBatchConfig.of(Duration.ofMillis(50), WriteQueueLimits.DEFAULT, ClusterSettings.DEFAULT),
                clock,
                member.timer(),
                member.background(),
                EventLoopLookup.NONE);
        this.readIndexes = new ReadIndexHandler(member.consensus(), peers, ATTEMPT, clock, member.timer());
        this.barrier = barrier(member.consensus(), peers);
        this.proposer = new Thread(this::propose, id() + "-propose");
        proposer.setDaemon(true);
        proposer.start();
    }

    private void propose() {
        try {
            while (!stopped) {
                writes.runOrWait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns a read barrier for this node that uses the given consensus view and peers. */
    ReadBarrier barrier(ConsensusView consensus, PeerTransport peers) {
        return new CoalescedReadBarrier(
                consensus,
                new ReadIndexHandler(consensus, peers, ATTEMPT, clock, member.timer()),
                peers,
                writes,
                member.views(),
                clock,
                member.timer(),
                member.background(),
                EventLoopLookup.NONE,
                ATTEMPT);
    }

    String id() {
        return member.consensus().nodeId();
    }

    TestRaftMember member() {
        return member;
    }

    WritePath writes() {
        return writes;
    }

    ReadIndexHandler readIndexes() {
        return readIndexes;
    }

    /** Performs a linearizable read. */
    CompletableFuture<CatalogView> read(Duration timeout) {
        return barrier.await(timeout);
    }

    /** Registers an instance through this node. */
    CompletableFuture<?> write(RegisterInstance command, Duration timeout) {
        return writes.submit(WritePriority.REGISTRATION, LoggedCommand.internal(command), timeout);
    }

    @Override
    public void close() {
        stopped = true;
        proposer.interrupt();
        member.close();
    }
}
