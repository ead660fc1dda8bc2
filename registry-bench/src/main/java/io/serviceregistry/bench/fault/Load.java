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
 * What is asked of all nodes all the time, the sick ones included: clients that are recorded, kept instances and late holders.
 * Driven by one thread; {@link #close} may be called by another.
 */
final class Load implements AutoCloseable {
    private static final List<Duration> TTLS =
            List.of(Duration.ofSeconds(3), Duration.ofSeconds(4), Duration.ofSeconds(5));

    /** Of the instances that are kept. */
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

    /** @param sick the nodes that a fault is aimed at right now, of which less is expected */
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

    /** Connections of their own to all nodes, closed with this. */
    List<NodeCalls> connect() {
        return cluster.ids().stream().map(this::connect).toList();
    }

    /**
     * Begins, on a cluster that is whole, and tells how far it is.
     *
     * @param calls to a node that says how often leases have lapsed
     */
    void start(NodeCalls calls, Consumer<String> progress) {
        recorded.start();
        if (!hasLeaseHolders()) {
            return;
        }
        progress.accept("registering " + plan.kept() + " instances to keep, " + plan.late() + " to renew late");
        kept.register(plan.kept(), TTLS);
        progress.accept("waiting until no lease has lapsed for a TTL");
        awaitCalm(calls);
        late.register(plan.late());
    }

    boolean hasLeaseHolders() {
        return !plan.isLight();
    }

    /** Waits until no kept lease has lapsed for longer than a TTL: the cluster and its clients are warm. */
    private void awaitCalm(NodeCalls calls) {
        long endNanos = System.nanoTime() + Waiting.PATIENCE.toNanos();
        Map<InstanceKey, Instance> held = calls.held(kept.services());
        long before;
        do {
            if (System.nanoTime() - endNanos >= 0) {
                throw new IllegalStateException("leases lapse without any fault: is the machine too busy?");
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

    /** The clients whose doings are recorded. */
    RecordedLoad recorded() {
        return recorded;
    }

    KeptInstances kept() {
        return kept;
    }

    LateHolders late() {
        return late;
    }

    /** What the holders of leases have to complain of so far. */
    List<Violation> violations() {
        List<Violation> violations = new ArrayList<>(kept.violations());
        violations.addAll(late.violations());
        return violations;
    }

    /** Asks nothing more of the nodes, which may then be ended; {@link #close} is to follow. */
    void stop() {
        late.stop();
        recorded.close();
        holdTimer.shutdownNow();
    }

    /** Lets go of everything. Any number of times. */
    @Override
    public void close() {
        stop();
        connections.forEach(NodeCalls::close);
        kept.close();
        answers.shutdown();
    }
}
