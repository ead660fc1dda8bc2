package io.serviceregistry.bench.fault;

import io.serviceregistry.bench.check.Violation;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.BackgroundThreads;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.proto.v1.Instance;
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
 * The workload that runs against all nodes, including faulty ones, throughout a robustness test: recorded clients, auto-renewed instances
 * and late-renewing clients. Driven by one thread; {@link #close} may be called by another.
 */
final class Load implements AutoCloseable {
    private static final List<Duration> TTLS =
            List.of(Duration.ofSeconds(3), Duration.ofSeconds(4), Duration.ofSeconds(5));

    /** The longest lease TTL of the auto-renewed instances. */
    static final Duration LONGEST_TTL = TTLS.get(2);

    private final FaultPlan plan;
    private final RegistryCluster cluster;
    private final ExecutorService answers = Executors.newFixedThreadPool(3, BackgroundThreads.named("answers"));
    private final ScheduledExecutorService holdTimer =
            Executors.newSingleThreadScheduledExecutor(BackgroundThreads.named("hold"));
    private final List<NodeCalls> connections = new ArrayList<>();
    private final KeptInstances kept;
    private final LateHolders late;
    private final RecordedLoad recorded;

    /**
     * @param sick the live set of nodes that are currently affected by a fault, for which weaker guarantees are checked
     */
    Load(FaultPlan plan, RegistryCluster cluster, Set<String> sick) {
        this.plan = plan;
        this.cluster = cluster;
        this.kept = new KeptInstances("kept", 1, cluster);
        SplittableRandom seeds = new SplittableRandom(plan.seed());
        this.late = new LateHolders(connect(), sick, holdTimer, seeds.split());
        this.recorded = new RecordedLoad(plan, cluster, this::connect, sick, seeds);
    }

    private NodeCalls connect(String node) {
        NodeCalls calls = new NodeCalls(node, cluster.address(node), cluster.credentials(), answers);
        connections.add(calls);
        return calls;
    }

    /** Opens a dedicated connection to each node. The connections are closed with this workload. */
    List<NodeCalls> connect() {
        return cluster.ids().stream().map(this::connect).toList();
    }

    /**
     * Starts the workload on a healthy cluster, and reports its progress.
     *
     * @param calls the connection through which the expiry counters of the leases are read
     */
    void start(NodeCalls calls, Consumer<String> progress) {
        recorded.start();
        if (!hasLeaseHolders()) {
            return;
        }
        progress.accept("registering " + plan.kept() + " auto-renewed instances, " + plan.late() + " to renew late");
        kept.register(plan.kept(), TTLS);
        progress.accept("waiting until no lease has expired for a TTL");
        awaitCalm(calls);
        late.register(plan.late());
    }

    boolean hasLeaseHolders() {
        return !plan.isLight();
    }

    /** Waits until no auto-renewed lease has expired for a whole TTL, which shows that the cluster and the clients are warmed up. */
    private void awaitCalm(NodeCalls calls) {
        long endNanos = System.nanoTime() + Waiting.PATIENCE.toNanos();
        Map<InstanceKey, Instance> held = calls.held(kept.services());
        long before;
        do {
            if (System.nanoTime() - endNanos >= 0) {
                throw new IllegalStateException("leases expire without any fault; the machine may be overloaded");
            }
            before = lapses(held);
            Waiting.elapse(LONGEST_TTL);
            held = calls.held(kept.services());
        } while (lapses(held) != before);
        kept.beginToJudge(held);
    }

    private static long lapses(Map<InstanceKey, Instance> held) {
        return held.values().stream().mapToLong(Instance::getLapses).sum();
    }

    /** Returns the part of the workload that is recorded in the history. */
    RecordedLoad recorded() {
        return recorded;
    }

    KeptInstances kept() {
        return kept;
    }

    LateHolders late() {
        return late;
    }

    /** Returns the violations that the lease-renewing clients have found so far. */
    List<Violation> violations() {
        List<Violation> violations = new ArrayList<>(kept.violations());
        violations.addAll(late.violations());
        return violations;
    }

    /** Stops the recorded and late-renewing clients, so that the nodes can be shut down. {@link #close} must still be called. */
    void stop() {
        late.stop();
        recorded.close();
        holdTimer.shutdownNow();
    }

    /** Stops the workload and releases its connections and threads. Idempotent. */
    @Override
    public void close() {
        stop();
        connections.forEach(NodeCalls::close);
        kept.close();
        answers.shutdown();
    }
}
