package io.serviceregistry.node.boot;

import io.serviceregistry.node.api.cluster.LeaderLossLogger;
import io.serviceregistry.node.api.cluster.OverloadReporter;
import io.serviceregistry.node.api.incident.IncidentLogger;
import io.serviceregistry.node.boot.threads.NodeThreads;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.fault.FaultKind;
import io.serviceregistry.node.net.limits.ClientBacklog;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.replication.read.CoalescedReadBarrier;
import io.serviceregistry.node.time.CacheSweeper;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Runs a node's proposer thread and its periodic tasks. The tasks end when the node's executors are shut down. */
final class NodeBackgroundTasks {
    private static final Duration TICK_PERIOD = Duration.ofSeconds(1);

    private static final Duration OVERLOAD_REPORT_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration TOKEN_USE_TIMEOUT = Duration.ofSeconds(5);

    private final NodeComponents node;
    private final NodeThreads threads;
    private final Runnable publishReadiness;
    private final IncidentLogger incidents = new IncidentLogger();
    private final LeaderLossLogger leaderLoss;
    private volatile boolean proposing = true;

    NodeBackgroundTasks(NodeComponents node, Runnable publishReadiness) {
        this.node = node;
        this.threads = node.threads;
        this.publishReadiness = publishReadiness;
        this.leaderLoss = new LeaderLossLogger(
                node.consensus,
                () -> node.peerIds().stream()
                        .filter(id -> !node.eventLog.responds(id))
                        .toList(),
                node.role.conditions()::logProblem,
                node.readiness.electionAllowance(),
                node.clock);
    }

    /** Starts the thread and schedules the tasks. The components of the role must have started. */
    void start() {
        Thread proposer =
                NodeThreads.named(node.config.node().id() + "-propose").newThread(this::propose);
        proposer.start();
        threads.timer().scheduleAtFixedRate(this::periodicTick, 0, TICK_PERIOD.toMillis(), TimeUnit.MILLISECONDS);
        OverloadReporter overload = new OverloadReporter(
                node.quotas.clients().backlog(),
                node.quotas.clients().reconnects().shedding(),
                node.consensus,
                node.readiness::isStarting,
                node.overloads::onReport,
                leader -> node.peers.announceOverload(leader, OVERLOAD_REPORT_TIMEOUT));
        long backlogTickNanos = ClientBacklog.TICK.toNanos();
        threads.timer().scheduleWithFixedDelay(overload::tick, 0, backlogTickNanos, TimeUnit.NANOSECONDS);
        long reloadNanos = node.config.tls().reloadEvery().toNanos();
        threads.certificates().scheduleWithFixedDelay(node.tls::reload, reloadNanos, reloadNanos, TimeUnit.NANOSECONDS);
    }

    void stopProposing() {
        proposing = false;
    }

    /** Records the uses of tokens in the log. Below the feature level for that, they stay in memory. */
    CompletableFuture<Void> recordTokenUses() {
        return node.auth
                .tokenUses()
                .flush(uses -> node.admission.view().image().featureLevel() < uses.requiredLevel()
                        ? CompletableFuture.completedFuture(false)
                        : node.engine
                                .writes()
                                .submit(WritePriority.LEAVE, LoggedCommand.internal(uses), TOKEN_USE_TIMEOUT)
                                .thenApply(result -> result.outcome().equals(CommandOutcome.DONE)));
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
        node.engine.state().watches().tick();
        node.readiness.tick();
        node.eventLog.tick();
        leaderLoss.tick();
        if (node.isReady()) {
            threads.completions()
                    .execute(() -> incidents.tick(
                            node.admission::view, node.engine.state().counts().leaseExpiries()));
        }
        threads.completions().execute(node.quotas.clients().reconnects()::tick);
        threads.completions().execute(node.responses::tick);
        threads.completions().execute(() -> {
            var unused = recordTokenUses();
        });
        threads.completions().execute(CacheSweeper.SHARED::tick);
        publishReadiness.run();
        var unused = node.engine
                .barrier()
                .await(CoalescedReadBarrier.RESPONSE_TIMEOUT)
                .whenComplete((view, failure) -> publishReadiness.run());
    }
}
