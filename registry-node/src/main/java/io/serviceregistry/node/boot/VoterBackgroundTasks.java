package io.serviceregistry.node.boot;

import io.serviceregistry.node.peer.VoterExitDetector;
import io.serviceregistry.node.raft.RaftMemberMonitor;
import io.serviceregistry.node.replica.source.ReplicaDirectory;
import io.serviceregistry.node.replica.source.ReplicaReachabilityMonitor;
import io.serviceregistry.node.storage.disk.DiskMonitor;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Schedules the periodic tasks of a voter. They end when the node's executors are shut down.
 *
 * @param stopping returns true once a closed Raft member is no longer a fatal error
 */
record VoterBackgroundTasks(VoterComponents voter, NodeComponents node, BooleanSupplier stopping) {
    private static final Duration PERIOD = Duration.ofSeconds(1);

    /** Raft must have started. */
    void start() {
        ScheduledExecutorService timer = node.threads.timer();
        timer.scheduleAtFixedRate(this::tick, 0, PERIOD.toNanos(), TimeUnit.NANOSECONDS);
        repeat(timer, voter.addresses, Duration.ZERO, PERIOD);
        repeat(timer, voter.reachability::tick, Duration.ZERO, PERIOD);
        repeat(timer, voter.diskMonitor::tick, DiskMonitor.TICK, DiskMonitor.TICK);
        var exits = new VoterExitDetector(voter.idlePeers, node.eventLog::responds, node.eventLog::onOrderlyClose);
        repeat(timer, () -> node.peerIds().forEach(exits::watch), Duration.ZERO, PERIOD);
        voter.replicas.whenInUse(this::startReplicaTasks);
        RaftMemberMonitor member = new RaftMemberMonitor(
                voter.raft, node.stalls, node.peers, node::peerIds, voter.removal::checkRemoved, node.faults, stopping);
        repeat(node.threads.watchdog(), member, PERIOD, PERIOD);
        repeat(node.threads.watchdog(), this::checkIdentity, Duration.ZERO, IdentityWatchdog.PERIOD);
        if (voter.membership.isReplacing()) {
            new DiskReplacementPoller(node.config, voter.membership, node.consensus, node::isReady, node.threads)
                    .start(node.tls);
        }
    }

    private void startReplicaTasks() {
        var reachability = new ReplicaReachabilityMonitor(
                node.consensus,
                voter.replicas,
                node.peers,
                id -> voter.control().transferLeadership(Optional.of(id)),
                node.clock);
        repeat(node.threads.timer(), voter.replicas::tick, Duration.ZERO, ReplicaDirectory.TICK);
        repeat(node.threads.timer(), reachability::tick, Duration.ZERO, ReplicaReachabilityMonitor.TICK);
    }

    private void tick() {
        voter.resources.quarantine.enforce();
        voter.repair.tick();
        voter.checks.tick();
    }

    private void checkIdentity() {
        if (!stopping.getAsBoolean()) {
            new IdentityWatchdog(voter, node).run();
        }
    }

    /** Uses a fixed delay, because a fixed rate would run the missed checks in a burst after a pause of the process. */
    private static void repeat(ScheduledExecutorService thread, Runnable task, Duration first, Duration period) {
        thread.scheduleWithFixedDelay(task, first.toNanos(), period.toNanos(), TimeUnit.NANOSECONDS);
    }
}
