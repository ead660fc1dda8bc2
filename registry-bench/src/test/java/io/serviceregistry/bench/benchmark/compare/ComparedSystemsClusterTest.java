package io.serviceregistry.bench.benchmark.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.serviceregistry.bench.etcd.KVGrpc;
import io.serviceregistry.bench.etcd.RangeRequest;
import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.bench.load.InstanceNameGenerator;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.LoadPhases;
import io.serviceregistry.bench.load.LoadResult;
import io.serviceregistry.bench.load.LoadTarget;
import io.serviceregistry.bench.load.LoadTarget.ReadMode;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import io.serviceregistry.bench.load.Workload;
import io.serviceregistry.node.testkit.LongForm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the loads do equivalent work on the compared systems: each system stores the registrations that its load counted. */
@LongForm
class ComparedSystemsClusterTest {
    /** At 400 calls per second, these phases schedule 100 calls, 80 of them in the measurement period, regardless of latency. */
    private static final LoadPhases SHORT = LoadPhases.ofSeconds(0.05, 0.2);

    @TempDir
    Path directory;

    @Test
    void etcdStoresTheCountedRegistrations() {
        if (!Files.isExecutable(EtcdCluster.DEFAULT_PROGRAM)) {
            System.err.println("SKIPPED: the etcd load test needs " + EtcdCluster.DEFAULT_PROGRAM
                    + ", which Debian's package etcd-server installs");
        }
        assumeTrue(Files.isExecutable(EtcdCluster.DEFAULT_PROGRAM), "no etcd: Debian's package is etcd-server");
        try (EtcdCluster etcd = new EtcdCluster(directory, EtcdCluster.DEFAULT_PROGRAM)) {
            etcd.startAll();
            assertThat(etcd.ids()).contains(etcd.leader());
            try (LoadTarget target = etcd.target(1)) {
                registrationsAreKeysWithLeases(etcd, target);
                renewalsAndReadsSucceed(target);
            }
            locksAndKeysWork(new EtcdLockAndKeyTarget(new GrpcChannels(etcd.addresses(), 1)));
        }
    }

    @Test
    void consulReturnsTheRegisteredInstances() {
        Path program = InstalledPrograms.locate("consul");
        assumeTrue(Files.isExecutable(program), "consul is not on the PATH: conda-forge has the package");
        try (ConsulApiCluster consul = ConsulApiCluster.start(directory, program)) {
            lookupsFindTheInstancesOnceAfterReplacement(consul);
            locksAndKeysWork(new ConsulLockAndKeyTarget(consul.httpPorts()));
        }
    }

    @Test
    void nodesFromTheLauncherAcceptTheLoadsForConsulAndLocks() {
        Path checkout = Path.of("..").toAbsolutePath();
        Path launcher = checkout.resolve("registry-node/bin/registry-node");
        assertThat(LaunchedRegistryCluster.prepareClassArchive(launcher)).isTrue();
        try (LaunchedRegistryCluster registry = new LaunchedRegistryCluster(
                directory,
                checkout,
                List.of("env", "JDK_JAVA_OPTIONS=-XX:TieredStopAtLevel=1", launcher.toString()),
                ConsulBenchmark.SETTINGS + LockAndKeyBenchmark.SETTINGS)) {
            registry.startAll();

            lookupsFindTheInstancesOnceAfterReplacement(ConsulApiCluster.of(registry));
            locksAndKeysWork(RegistryLockAndKeyTarget.connect(registry));
        }
    }

    @Test
    void agedClustersRestartFromCopiesWithAllLeasesAndTheDefaultTick() {
        assumeTrue(Files.isExecutable(EtcdCluster.DEFAULT_PROGRAM), "no etcd: Debian's package is etcd-server");
        Path checkout = Path.of("..").toAbsolutePath();
        Path launcher = checkout.resolve("registry-node/bin/registry-node");
        var programs = new BenchmarkClusterFactory.Programs(
                checkout,
                List.of("env", "JDK_JAVA_OPTIONS=-XX:TieredStopAtLevel=1", launcher.toString()),
                EtcdCluster.DEFAULT_PROGRAM,
                Path.of("unused"));
        int restarts = 2;
        int historySeconds = 2;
        var plan = new ComparisonSettings(0, 0, 0, 0, 0, 0, restarts, 1, false, 0, 0, 0, historySeconds);

        try (var testbed = new BenchmarkClusterFactory(directory, programs, plan, System.out::println)) {
            // The benchmark throws if a lease is missing after a restart.
            assertThat(new AgedRestartBenchmark(testbed, 30).run())
                    .hasSize(2)
                    .allSatisfy(
                            row -> assertThat(row.medianRatio()).isPositive().isFinite());
        }
        assertThat(directory.resolve("1-registry/n1.yaml")).content().doesNotContain("tick");
    }

    /** Throws if a call fails or two lock holders overlap. */
    private static void locksAndKeysWork(LockAndKeyTarget target) {
        try (target) {
            LoadDriver.preload(LockAndKeyBenchmark.writers(target, 6), 30);
            LockAndKeyBenchmark.contention("the system", target).verifyMutualExclusion();
        }
    }

    /** Registers each instance twice and checks for duplicates: a lookup fails unless it returns exactly ten instances. */
    private static void lookupsFindTheInstancesOnceAfterReplacement(ConsulApiCluster servers) {
        servers.awaitReady();
        try (LoadTarget target = servers.target(1)) {
            InstanceNameGenerator names = new InstanceNameGenerator("read", 30);
            target.preload(names, 30);
            target.preload(names, 30);

            LoadResult result = hundredCalls(Workload.DISCOVER.callers(target, size(8), names, new long[0]));

            assertThat(result.errors()).isEmpty();
        }
    }

    private static void registrationsAreKeysWithLeases(EtcdCluster etcd, LoadTarget target) {
        InstanceNameGenerator names = new InstanceNameGenerator("register");
        LoadResult result = hundredCalls(Workload.REGISTER.callers(target, size(8), names, new long[0]));
        ManagedChannel channel =
                GrpcChannels.builderFor(etcd.addresses().get(0)).build();
        try {
            RangeRequest all = RangeRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("/registry/"))
                    .setRangeEnd(ByteString.copyFromUtf8("/registry0"))
                    .setCountOnly(true)
                    .build();
            // On an overloaded machine a call may fail, and its outcome is then unknown.
            assertThat(KVGrpc.newBlockingStub(channel).range(all).getCount())
                    .isBetween(result.acknowledged(), result.acknowledged() + result.failures());
            RangeRequest first = EtcdLoadTarget.instancesOf(names.service(0)).build();
            assertThat(KVGrpc.newBlockingStub(channel).range(first).getKvsList())
                    .isNotEmpty()
                    .allSatisfy(key -> assertThat(key.getLease()).isNotZero());
        } finally {
            channel.shutdownNow();
        }
    }

    private static void renewalsAndReadsSucceed(LoadTarget target) {
        InstanceNameGenerator names = new InstanceNameGenerator("read");
        long[] leases = target.preload(names, Workload.MIXED.initialInstances(size(8)));
        List<SimulatedLoadClient> callers = Workload.MIXED.callers(target, size(8), names, leases);

        LoadResult result = hundredCalls(callers);

        assertThat(result.errors()).isEmpty();
    }

    private static LoadResult hundredCalls(List<SimulatedLoadClient> callers) {
        LoadResult result = LoadDriver.run(callers, 400, SHORT);
        assertThat(result.calls()).isPositive().isBetween(80 - result.failures(), 80L);
        return result;
    }

    private static Workload.Size size(int callers) {
        return new Workload.Size(callers, 4, 1, 3, ReadMode.LINEARIZABLE, 1);
    }
}
