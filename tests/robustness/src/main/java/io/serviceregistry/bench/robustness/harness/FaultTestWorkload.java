package io.serviceregistry.bench.robustness.harness;

import io.serviceregistry.bench.cluster.AutoRenewedInstances;
import io.serviceregistry.bench.cluster.GuaranteeViolation;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.DaemonThreadFactories;
import io.serviceregistry.bench.robustness.checker.RobustnessReport;
import io.serviceregistry.bench.robustness.harness.FaultTestSettings.Mode;
import io.serviceregistry.bench.robustness.workload.LateRenewingClients;
import io.serviceregistry.bench.robustness.workload.SingleNodeClient;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.testkit.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;

/**
 * The workload that runs against all client-facing nodes, including faulty ones, throughout a robustness test: recorded clients, auto-renewed instances
 * and late-renewing clients. Driven by one thread; {@link #close} may be called by another.
 */
public final class FaultTestWorkload implements AutoCloseable {
    private static final List<Duration> TTLS =
            List.of(Duration.ofSeconds(3), Duration.ofSeconds(4), Duration.ofSeconds(5));

    private static final int AUTO_RENEWED = 200;

    static final Duration LONGEST_TTL = TTLS.get(2);

    private final FaultTestSettings plan;
    private final RegistryCluster cluster;
    private final ExecutorService callbacks = Executors.newFixedThreadPool(3, DaemonThreadFactories.named("answers"));
    private final ScheduledExecutorService renewalTimer = DaemonThreadFactories.timer("hold");
    private final List<SingleNodeClient> connections = new ArrayList<>();
    private final AutoRenewedInstances autoRenewed;
    private final LateRenewingClients lateRenewed;
    private final RecordedWorkload recorded;

    /**
     * @param faulty the live set of nodes that are currently affected by a fault, for which weaker guarantees are checked
     */
    FaultTestWorkload(FaultTestSettings plan, RegistryCluster cluster, Set<String> faulty) {
        this.plan = plan;
        this.cluster = cluster;
        this.autoRenewed = new AutoRenewedInstances("kept", 1, cluster);
        SplittableRandom seeds = new SplittableRandom(plan.seed());
        this.lateRenewed = new LateRenewingClients(connect(), faulty, renewalTimer, seeds.split());
        this.recorded = new RecordedWorkload(plan, cluster, this::connect, faulty, "", seeds);
    }

    private SingleNodeClient connect(String node) {
        SingleNodeClient calls = new SingleNodeClient(node, cluster.address(node), cluster.credentials(), callbacks);
        connections.add(calls);
        return calls;
    }

    /** Opens a dedicated connection to each client-facing node. The connections are closed with this workload. */
    List<SingleNodeClient> connect() {
        return cluster.clientFacingIds().stream().map(this::connect).toList();
    }

    /**
     * Starts the workload on a healthy cluster, and reports its progress.
     *
     * @param calls the connection through which the expiry counters of the leases are read
     */
    void start(SingleNodeClient calls, Consumer<String> progress) {
        recorded.start();
        if (plan.has(Mode.LIGHT_LOAD)) {
            return;
        }
        progress.accept(
                "registering " + AUTO_RENEWED + " auto-renewed instances, " + plan.lateRenewed() + " to renew late");
        autoRenewed.register(AUTO_RENEWED, TTLS);
        progress.accept("waiting until no lease has expired for a TTL");
        awaitStableLeases(calls);
        lateRenewed.register(plan.lateRenewed());
    }

    /** Waits until no auto-renewed lease has expired for a whole TTL, which shows that the cluster and the clients are warmed up. */
    private void awaitStableLeases(SingleNodeClient calls) {
        long endNanos = System.nanoTime() + Polling.TIMEOUT.toNanos();
        Map<InstanceKey, Instance> stored = calls.localInstances(autoRenewed.services());
        long before;
        do {
            if (System.nanoTime() - endNanos >= 0) {
                throw new IllegalStateException("leases expire without any fault; the machine may be overloaded");
            }
            before = expiries(stored);
            Polling.sleep(LONGEST_TTL);
            stored = calls.localInstances(autoRenewed.services());
        } while (expiries(stored) != before);
        autoRenewed.startChecking(stored);
    }

    private static long expiries(Map<InstanceKey, Instance> stored) {
        return stored.values().stream().mapToLong(Instance::getLapses).sum();
    }

    public RecordedWorkload recorded() {
        return recorded;
    }

    /**
     * Checks the leases in a node's local state. Mismatches of the late-renewed leases are added to {@link
     * #violations}.
     */
    List<GuaranteeViolation> verifyLeases(SingleNodeClient node) {
        List<GuaranteeViolation> violations =
                autoRenewed.verify(node.node(), node.localInstances(autoRenewed.services()));
        lateRenewed.checkExpiryCounts(
                node.localInstances(List.of(LateRenewingClients.SERVICE)).values());
        return violations;
    }

    void addCounts(RobustnessReport report) {
        recorded.history().addCounts(report);
        if (plan.replicas() > 0) {
            recorded.history().addResponders(report);
        }
        report.count("leases renewed by the client library", autoRenewed.size());
        report.count("  renewals", autoRenewed.renewals());
        lateRenewed.addCounts(report);
    }

    /** Returns the violations that the lease-renewing clients have found so far. */
    List<GuaranteeViolation> violations() {
        List<GuaranteeViolation> violations = new ArrayList<>(autoRenewed.violations());
        violations.addAll(lateRenewed.violations());
        return violations;
    }

    /** Stops the recorded and late-renewing clients, so that the nodes can be shut down. {@link #close} must still be called. */
    void stop() {
        lateRenewed.stop();
        recorded.close();
        renewalTimer.shutdownNow();
    }

    /** Stops the workload and releases its connections and threads. Idempotent. */
    @Override
    public void close() {
        stop();
        connections.forEach(SingleNodeClient::close);
        autoRenewed.close();
        callbacks.shutdown();
    }
}
