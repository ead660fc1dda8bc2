package io.serviceregistry.node.boot;

import io.serviceregistry.node.api.cluster.OverloadReporter;
import io.serviceregistry.node.api.incident.IncidentLogger;
import io.serviceregistry.node.boot.threads.NodeThreads;
import io.serviceregistry.node.fault.FaultKind;
import io.serviceregistry.node.net.limits.ClientBacklog;
import io.serviceregistry.node.raft.RaftMemberMonitor;
import io.serviceregistry.node.replication.read.CoalescedReadBarrier;
import io.serviceregistry.node.storage.disk.DiskMonitor;
import io.serviceregistry.node.time.CacheSweeper;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Runs a node's proposer thread and its periodic tasks. The tasks end when the node's executors are shut down. */
final class NodeBackgroundTasks {
    private static final Duration TICK_PERIOD = Duration.ofSeconds(1);
    private static final Duration ADDRESSES_PERIOD = Duration.ofSeconds(1);
    private static final Duration WATCHDOG_PERIOD = Duration.ofSeconds(1);

    private static final Duration OVERLOAD_REPORT_TIMEOUT = Duration.ofSeconds(5);

    private final NodeComponents node;
    private final NodeThreads threads;
    private final Runnable publishReadiness;
    private final IncidentLogger incidents = new IncidentLogger();
    private volatile boolean stopping;
    private volatile boolean proposing = true;

    NodeBackgroundTasks(NodeComponents node, Runnable publishReadiness) {
        this.node = node;
        this.threads = node.threads;
        this.publishReadiness = publishReadiness;
    }

    /** Starts the thread and schedules the tasks. Raft must have started. */
    void start() {
        Thread proposer =
                NodeThreads.named(node.config.node().id() + "-propose").newThread(this::propose);
        proposer.start();
        threads.timer().scheduleAtFixedRate(this::periodicTick, 0, TICK_PERIOD.toMillis(), TimeUnit.MILLISECONDS);
        threads.timer().scheduleWithFixedDelay(node.addresses, 0, ADDRESSES_PERIOD.toMillis(), TimeUnit.MILLISECONDS);
        OverloadReporter overload = new OverloadReporter(
                node.quotas.clients().backlog(),
                node.quotas.clients().reconnects().shedding(),
                node.raft.consensus(),
                node.readiness::isStarting,
                node.overloads::onReport,
                leader -> node.peers.announceOverload(leader, OVERLOAD_REPORT_TIMEOUT));
        long backlogTickNanos = ClientBacklog.TICK.toNanos();
        threads.timer().scheduleWithFixedDelay(overload::tick, 0, backlogTickNanos, TimeUnit.NANOSECONDS);
        threads.timer()
                .scheduleWithFixedDelay(node.reachability::tick, 0, TICK_PERIOD.toMillis(), TimeUnit.MILLISECONDS);
        long diskTickNanos = DiskMonitor.TICK.toNanos();
        threads.timer()
                .scheduleWithFixedDelay(node.diskMonitor::tick, diskTickNanos, diskTickNanos, TimeUnit.NANOSECONDS);
        long reloadNanos = node.config.tls().reloadEvery().toNanos();
        threads.certificates().scheduleWithFixedDelay(node.tls::reload, reloadNanos, reloadNanos, TimeUnit.NANOSECONDS);
        startWatchdog();
        Runnable identities = new IdentityWatchdog(node);
        threads.watchdog()
                .scheduleWithFixedDelay(
                        () -> {
                            if (!stopping) {
                                identities.run();
                            }
                        },
                        0,
                        IdentityWatchdog.PERIOD.toMillis(),
                        TimeUnit.MILLISECONDS);
        if (node.membership.isReplacing()) {
            new DiskReplacementPoller(node.config, node.membership, node.raft.consensus(), node::isReady, node.threads)
                    .start(node.tls);
        }
    }

    /** Tells the watchdog that the node is stopping, so that a closed Raft member is no longer a fatal error. */
    void onStopping() {
        stopping = true;
    }

    void stopProposing() {
        proposing = false;
    }

    private void startWatchdog() {
        RaftMemberMonitor watch = new RaftMemberMonitor(
                node.raft,
                node.stalls,
                node.peers,
                node::peerIds,
                node.removal::checkRemoved,
                node.faults,
                () -> stopping);
        // Uses a fixed delay, because a fixed rate would run the missed checks in a burst after a pause of the process.
        threads.watchdog()
                .scheduleWithFixedDelay(
                        watch, WATCHDOG_PERIOD.toMillis(), WATCHDOG_PERIOD.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void propose() {
        try {
            while (proposing) {
                node.engine.writes().runOrWait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            node.faults.onFault(FaultKind.BROKEN_INVARIANT, "the proposer thread failed", e);
        }
    }

    /** Runs once a second: ticks the components, refreshes the view with a read barrier, and publishes the node's readiness. */
    private void periodicTick() {
        node.quarantine.enforce();
        node.repair.tick();
        node.engine.state().watches().tick();
        node.readiness.tick();
        node.eventLog.tick();
        node.checks.tick();
        if (node.isReady()) {
            threads.completions()
                    .execute(() -> incidents.tick(
                            node.admission::view, node.engine.state().counts().leaseExpiries()));
        }
        threads.completions().execute(node.responses::tick);
        threads.completions().execute(CacheSweeper.SHARED::tick);
        publishReadiness.run();
        var unused = node.engine
                .barrier()
                .await(CoalescedReadBarrier.RESPONSE_TIMEOUT)
                .whenComplete((view, failure) -> publishReadiness.run());
    }
}
