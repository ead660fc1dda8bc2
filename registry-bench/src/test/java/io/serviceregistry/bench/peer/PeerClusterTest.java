package io.serviceregistry.bench.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.ManagedChannel;
import io.serviceregistry.bench.etcd.KVGrpc;
import io.serviceregistry.bench.etcd.RangeRequest;
import io.serviceregistry.bench.load.Caller;
import io.serviceregistry.bench.load.InstanceNames;
import io.serviceregistry.bench.load.LoadResult;
import io.serviceregistry.bench.load.OpenLoop;
import io.serviceregistry.bench.load.Phases;
import io.serviceregistry.bench.load.Population;
import io.serviceregistry.bench.load.Target;
import io.serviceregistry.bench.load.Target.Freshness;
import io.serviceregistry.bench.load.Workload;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the loads do equivalent work on the compared systems: each system stores the registrations that its load counted. */
class PeerClusterTest {
    /** At 400 calls per second, these phases schedule 100 calls, 80 of them in the measurement period, regardless of latency. */
    private static final Phases SHORT = Phases.ofSeconds(0.05, 0.2);

    @TempDir
    Path directory;

    @Test
    void etcdHoldsWhatTheLoadCounts() {
        if (!Files.isExecutable(EtcdContender.DEBIAN_PROGRAM)) {
            System.err.println("SKIPPED: the etcd load test needs " + EtcdContender.DEBIAN_PROGRAM
                    + ", which Debian's package etcd-server installs");
        }
        assumeTrue(Files.isExecutable(EtcdContender.DEBIAN_PROGRAM), "no etcd: Debian's package is etcd-server");
        try (EtcdContender etcd = new EtcdContender(directory, EtcdContender.DEBIAN_PROGRAM)) {
            etcd.startAll();
            assertThat(etcd.ids()).contains(new Probe(etcd).leader());
            try (Target target = etcd.target(1)) {
                registrationsAreKeysWithLeases(etcd, target);
                renewalsAndReadsSucceed(target);
            }
        }
    }

    @Test
    void consulReturnsTheRegisteredInstances() {
        Path program = ConsulServers.onPath();
        assumeTrue(Files.isExecutable(program), "consul is not on the PATH: conda-forge has the package");
        try (ConsulServers consul = ConsulServers.start(directory, program)) {
            lookupsFindTheInstancesOnceAfterReplacement(consul);
        }
    }

    @Test
    void nodesFromTheLauncherAcceptTheLoadForConsul() {
        Path checkout = Path.of("..").toAbsolutePath();
        Path launcher = checkout.resolve("registry-node/bin/registry-node");
        assertThat(RegistryContender.prepareClassArchive(launcher)).isTrue();
        try (RegistryContender registry =
                new RegistryContender(directory, checkout, List.of(launcher.toString()), ConsulLoads.SETTINGS)) {
            registry.startAll();

            lookupsFindTheInstancesOnceAfterReplacement(ConsulServers.of(registry));
        }
    }

    /** Registers each instance twice and checks for duplicates: a lookup fails unless it returns exactly ten instances. */
    private static void lookupsFindTheInstancesOnceAfterReplacement(ConsulServers servers) {
        servers.awaitReady();
        try (Target target = servers.target(1)) {
            InstanceNames names = new InstanceNames("read", 30);
            Population.register(target, names, 30);
            Population.register(target, names, 30);

            LoadResult result = hundredCalls(Workload.DISCOVER.callers(target, size(8), names, new long[0]));

            assertThat(result.errors()).isEmpty();
        }
    }

    private static void registrationsAreKeysWithLeases(EtcdContender etcd, Target target) {
        InstanceNames names = new InstanceNames("register");
        LoadResult result = hundredCalls(Workload.REGISTER.callers(target, size(8), names, new long[0]));
        ManagedChannel channel = Probe.channel(etcd.addresses().get(0));
        try {
            RangeRequest all = EtcdTarget.all().setCountOnly(true).build();
            // On an overloaded machine a call may fail, and its outcome is then unknown.
            assertThat(KVGrpc.newBlockingStub(channel).range(all).getCount())
                    .isBetween(result.acknowledged(), result.acknowledged() + result.failures());
            RangeRequest first = EtcdTarget.instancesOf(names.service(0)).build();
            assertThat(KVGrpc.newBlockingStub(channel).range(first).getKvsList())
                    .isNotEmpty()
                    .allSatisfy(key -> assertThat(key.getLease()).isNotZero());
        } finally {
            channel.shutdownNow();
        }
    }

    private static void renewalsAndReadsSucceed(Target target) {
        InstanceNames names = new InstanceNames("read");
        long[] leases = Population.register(target, names, Workload.MIXED.population(size(8)));
        List<Caller> callers = Workload.MIXED.callers(target, size(8), names, leases);

        LoadResult result = hundredCalls(callers);

        assertThat(result.errors()).isEmpty();
    }

    private static LoadResult hundredCalls(List<Caller> callers) {
        LoadResult result = OpenLoop.run(callers, 400, SHORT);
        assertThat(result.calls()).isPositive().isBetween(80 - result.failures(), 80L);
        return result;
    }

    private static Workload.Size size(int callers) {
        return new Workload.Size(callers, 4, 1, 3, Freshness.LINEARIZABLE, 1);
    }
}
