package io.serviceregistry.bench.benchmark.compare;

import static io.serviceregistry.bench.benchmark.compare.BenchmarkedCluster.CONNECTIONS_PER_NODE;
import static io.serviceregistry.bench.benchmark.compare.LoadWorkloadFactory.MANY_CALLERS;

import io.serviceregistry.bench.benchmark.compare.LockAndKeyTarget.KeyWriter;
import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import io.serviceregistry.bench.report.PairedComparison;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Compares lock hand-overs and key writes with etcd and, if it is installed, with Consul ({@link ComparisonBenchmark#LOCKS}). */
final class LockAndKeyBenchmark implements AutoCloseable {
    /** Enables the store and lifts its rate limits, which would otherwise be what the benchmark measures. */
    static final String SETTINGS =
            "\nkv: {enabled: true, max-writes-per-second: 1000000, max-write-size-per-second: 1GB}\n";

    private static final int NODES = 3;

    /** Number of distinct keys, so that a faster system does not accumulate more keys than a slower one. */
    private static final int KEYS = 1_000;

    private record MeasuredSystem(BenchmarkedCluster servers, LockAndKeyTarget target, LockContention lock) {}

    private final BenchmarkClusterFactory testbed;
    private final List<LockAndKeyTarget> targets = new ArrayList<>();

    /** The registry, followed by its peers. */
    private final List<MeasuredSystem> systems = new ArrayList<>();

    private LockAndKeyBenchmark(BenchmarkClusterFactory testbed) {
        this.testbed = testbed;
    }

    static List<PairedComparison> run(BenchmarkClusterFactory testbed) {
        testbed.print("  For this benchmark only, the key-value store is enabled and its rate limits are raised: "
                + SETTINGS.strip());
        try (LockAndKeyBenchmark benchmark = new LockAndKeyBenchmark(testbed)) {
            benchmark.startSystems();
            return benchmark.measure();
        }
    }

    private void startSystems() {
        LaunchedRegistryCluster registry = testbed.newRegistry(SETTINGS);
        registry.startAll();
        add(registry, RegistryLockAndKeyTarget.connect(registry));
        EtcdCluster etcd = testbed.newEtcd();
        etcd.startAll();
        add(etcd, new EtcdLockAndKeyTarget(new GrpcChannels(etcd.addresses(), CONNECTIONS_PER_NODE)));
        if (testbed.hasConsul()) {
            ConsulApiCluster consul = testbed.startConsul();
            consul.awaitReady();
            add(consul, new ConsulLockAndKeyTarget(consul.httpPorts()));
        }
    }

    private void add(BenchmarkedCluster servers, LockAndKeyTarget target) {
        targets.add(target);
        systems.add(new MeasuredSystem(servers, target, contention(servers.name(), target)));
    }

    private List<PairedComparison> measure() {
        List<List<RepeatedLoadRuns>> workloads = List.of(
                onEachSystem(
                        "key writes, " + MANY_CALLERS + " callers", system -> writers(system.target(), MANY_CALLERS)),
                onEachSystem(
                        "key writes, 1 caller",
                        system -> List.of(SimulatedLoadClient.inTurn(writers(system.target(), NODES)))),
                onEachSystem(
                        "lock hand-overs, " + NODES + " contenders",
                        system -> system.lock().callers()));
        RepeatedLoadRuns.reachSteadyState(
                testbed.plan(), workloads.stream().map(loads -> loads.get(0)).toList());
        List<PairedComparison> rows = new ArrayList<>();
        workloads.forEach(loads -> rows.addAll(compare(loads)));
        for (MeasuredSystem system : systems) {
            system.lock().verifyMutualExclusion();
            testbed.print("  " + system.servers().name() + ": no two lock holders overlapped");
        }
        return rows;
    }

    private List<RepeatedLoadRuns> onEachSystem(
            String name, Function<MeasuredSystem, List<SimulatedLoadClient>> callers) {
        return systems.stream()
                .map(system -> new RepeatedLoadRuns(testbed, system.servers(), name, callers.apply(system)))
                .toList();
    }

    private List<PairedComparison> compare(List<RepeatedLoadRuns> loads) {
        RepeatedLoadRuns.measure(testbed.plan(), testbed.plan().firstWarmUpSeconds(), loads);
        return loads.stream()
                .skip(1)
                .flatMap(peer -> loads.get(0).compareWithNamed(peer).stream())
                .toList();
    }

    /** Returns one contender on each node, so that the result does not depend on which node is the leader. */
    static LockContention contention(String system, LockAndKeyTarget target) {
        return new LockContention(
                system, IntStream.range(0, NODES).mapToObj(target::contender).toList());
    }

    /** Returns callers that are spread over the nodes, and together write the keys in rotation. */
    static List<SimulatedLoadClient> writers(LockAndKeyTarget target, int count) {
        List<SimulatedLoadClient> callers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            KeyWriter writer = target.writer(i);
            callers.add(call -> call.completeWith(writer.put("bench/keys/" + call.number() % KEYS)));
        }
        return callers;
    }

    @Override
    public void close() {
        targets.forEach(LockAndKeyTarget::close);
    }
}
