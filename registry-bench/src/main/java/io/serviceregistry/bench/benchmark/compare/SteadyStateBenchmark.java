package io.serviceregistry.bench.benchmark.compare;

import static io.serviceregistry.bench.benchmark.compare.LoadWorkloadFactory.MANY_CALLERS;

import io.serviceregistry.bench.cluster.Jcmd;
import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.bench.load.InstanceNameGenerator;
import io.serviceregistry.bench.load.LoadPhases;
import io.serviceregistry.bench.load.LoadTarget.ReadMode;
import io.serviceregistry.bench.report.PairedComparison;
import io.serviceregistry.testkit.ServerProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Compares a registry cluster that has been under load for minutes with etcd. etcd starts only after that load, because old revisions and
 * leases would slow it down.
 */
final class SteadyStateBenchmark implements AutoCloseable {
    /** The interval between samples of the heap. */
    private static final double ROUND_SECONDS = 30;

    private final BenchmarkClusterFactory testbed;
    private final LaunchedRegistryCluster registry;
    private final EtcdCluster etcd;
    private final List<Runnable> onClose = new ArrayList<>();

    private record Loads(
            RepeatedLoadRuns registrations,
            RepeatedLoadRuns lookups,
            RepeatedLoadRuns keyWrites,
            RepeatedLoadRuns smallBatches) {
        List<RepeatedLoadRuns> measured() {
            return List.of(lookups, keyWrites, registrations);
        }
    }

    private SteadyStateBenchmark(BenchmarkClusterFactory testbed) {
        this.testbed = testbed;
        this.registry = testbed.newRegistry(LockAndKeyBenchmark.SETTINGS);
        this.etcd = testbed.newEtcd();
    }

    static List<PairedComparison> plaintext(BenchmarkClusterFactory testbed) {
        try (SteadyStateBenchmark benchmark = new SteadyStateBenchmark(testbed)) {
            benchmark.registry.startAll();
            Loads loads = benchmark.warmUp(", steady state");
            List<PairedComparison> rows = new ArrayList<>(benchmark.throughput(loads));
            rows.addAll(benchmark.memory(loads.registrations()));
            return rows;
        }
    }

    static List<PairedComparison> secure(BenchmarkClusterFactory testbed) {
        try (SteadyStateBenchmark benchmark = new SteadyStateBenchmark(testbed)) {
            benchmark.registry.startAllSecure();
            return benchmark.throughput(benchmark.warmUp(", steady state, secure"));
        }
    }

    private Loads warmUp(String suffix) {
        Loads loads = loads(registry, RegistryLockAndKeyTarget.connect(registry), suffix);
        // Few callers make many log entries, which warms up the code that runs once for each entry.
        RepeatedLoadRuns.reachSteadyState(
                testbed.plan(),
                List.of(loads.smallBatches(), loads.lookups(), loads.keyWrites(), loads.registrations()));
        return loads;
    }

    private List<PairedComparison> throughput(Loads ours) {
        etcd.startAll();
        Loads theirs = loads(
                etcd,
                new EtcdLockAndKeyTarget(new GrpcChannels(etcd.addresses(), BenchmarkedCluster.CONNECTIONS_PER_NODE)),
                "");
        List<PairedComparison> rows = new ArrayList<>();
        for (int i = 0; i < ours.measured().size(); i++) {
            List<RepeatedLoadRuns> both =
                    List.of(ours.measured().get(i), theirs.measured().get(i));
            // The generator has not run etcd's calls yet.
            both.get(1).warmUp(testbed.plan().firstWarmUpSeconds());
            RepeatedLoadRuns.measure(testbed.plan(), 0, both);
            rows.addAll(both.get(0).compareWith(both.get(1)));
        }
        return rows;
    }

    private List<PairedComparison> memory(RepeatedLoadRuns registrations) {
        List<Double> peer = FootprintBenchmark.sizes(Stream.of(etcd), ServerProcess::residentBytes);
        etcd.close();
        for (double left = testbed.plan().sustainedWriteSeconds(); left > 0; left -= ROUND_SECONDS) {
            registrations.run(", sustained", LoadPhases.ofSeconds(0, Math.min(left, ROUND_SECONDS)));
            testbed.print(
                    "  MiB of heap " + rounded(heap(Jcmd::committedHeapBytes)) + ", resident " + rounded(resident()));
        }
        return List.of(
                PairedComparison.ofCost(
                        "resident memory after sustained writes (etcd: before them)", "MiB", resident(), peer),
                PairedComparison.ofCost(
                        "heap after sustained writes (peer: its live objects)",
                        "MiB",
                        heap(Jcmd::committedHeapBytes),
                        heap(Jcmd::heapBytesInUse)));
    }

    private Loads loads(BenchmarkedCluster servers, LockAndKeyTarget keys, String suffix) {
        onClose.add(keys::close);
        LoadWorkloadFactory factory = new LoadWorkloadFactory(
                testbed, servers, new InstanceNameGenerator("service", LoadWorkloadFactory.INSTANCES));
        onClose.add(factory::close);
        factory.populate(LoadWorkloadFactory.INSTANCES);
        return new Loads(
                factory.registrations("registrations" + suffix, MANY_CALLERS),
                factory.lookups("linearizable discover" + suffix, ReadMode.LINEARIZABLE),
                new RepeatedLoadRuns(
                        testbed, servers, "key writes" + suffix, LockAndKeyBenchmark.writers(keys, MANY_CALLERS)),
                factory.registrations(ThroughputBenchmarks.registrationsRow(3), 3));
    }

    private List<Double> resident() {
        return FootprintBenchmark.sizes(Stream.of(registry), ServerProcess::residentBytes);
    }

    private List<Double> heap(ToLongFunction<Jcmd> bytes) {
        return FootprintBenchmark.sizes(
                Stream.of(registry),
                process -> bytes.applyAsLong(new Jcmd(testbed.java().javaHome(), process.pid())));
    }

    private static List<Long> rounded(List<Double> values) {
        return values.stream().map(Math::round).toList();
    }

    @Override
    public void close() {
        onClose.forEach(Runnable::run);
    }
}
