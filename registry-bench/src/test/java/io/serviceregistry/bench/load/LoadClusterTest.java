package io.serviceregistry.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.serviceregistry.bench.benchmark.load.LoadCommand;
import io.serviceregistry.bench.cluster.TemporaryTestCluster;
import io.serviceregistry.bench.load.LoadTarget.ReadMode;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.StatusRequest;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Checks that the operations counted by the load generator match the state of a real cluster. */
@LongForm
class LoadClusterTest {
    /** At 400 calls per second, these phases schedule 100 calls, 80 of them in the measurement period, regardless of latency. */
    private static final LoadPhases SHORT = LoadPhases.ofSeconds(0.05, 0.2);

    @AutoClose
    private static TemporaryTestCluster nodes;

    private static List<String> addresses;
    private static ManagedChannel channel;

    @BeforeAll
    static void connect() {
        nodes = new TemporaryTestCluster();
        addresses = nodes.addresses();
        channel = GrpcChannels.builderFor(addresses.get(0)).build();
        Awaitility.await().atMost(Duration.ofSeconds(90)).ignoreExceptions().untilAsserted(() -> {
            channel.resetConnectBackoff();
            try (LoadTarget target = target()) {
                target.preload(new InstanceNameGenerator("probe"), 3);
            }
        });
    }

    @AfterAll
    static void disconnect() {
        channel.shutdownNow();
    }

    @Test
    void countedRegistrationsMatchTheInstances() {
        long before = instances();
        InstanceNameGenerator names = new InstanceNameGenerator("register");
        try (LoadTarget target = target()) {
            List<SimulatedLoadClient> callers = Workload.REGISTER.callers(target, size(16, 1), names, new long[0]);

            LoadResult open = hundredCalls(callers);
            LoadResult closed = LoadDriver.run(
                    callers, LoadDriver.CLOSED_LOOP, SHORT); // The number of calls depends on the machine.

            long acknowledged = open.acknowledged() + closed.acknowledged();
            assertThat(closed.calls()).isLessThanOrEqualTo(closed.acknowledged());
            assertThat(names.count()).isEqualTo(acknowledged + open.failures() + closed.failures());
            // On an overloaded machine a call may fail, and its outcome is then unknown.
            assertThat(instances() - before).isBetween(acknowledged, names.count());
        }
    }

    @Test
    void theLoadCommandLeavesNoInstance() {
        long before = instances();
        StringWriter report = new StringWriter();
        String options =
                "--workload mixed --services 3 --callers 4 --rate 100 --seconds 1 --warm-up 0 --json --address ";

        int exitCode = new CommandLine(new LoadCommand())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setOut(new PrintWriter(report))
                .execute((options + addresses.get(0)).split(" "));

        assertThat(exitCode).isZero();
        assertThat(report.toString()).containsIgnoringWhitespaces("\"errors\":{}");
        assertThat(instances()).isEqualTo(before);
    }

    @Test
    void countedRenewalsMatchTheRegistry() {
        renewalsAreCounted(8, 1);
    }

    @Test
    void countsEachLeaseOfABatchedRenewal() {
        renewalsAreCounted(4, 100);
    }

    private static void renewalsAreCounted(int callersCount, int leasesPerMessage) {
        Workload.Size size = size(callersCount, leasesPerMessage);
        InstanceNameGenerator names = new InstanceNameGenerator("renew-" + leasesPerMessage);
        try (LoadTarget target = target()) {
            long[] leases = target.preload(names, Workload.RENEW.initialInstances(size));
            List<SimulatedLoadClient> callers = Workload.RENEW.callers(target, size, names, leases);

            LoadResult result = hundredCalls(callers);

            assertThat(result.items()).isPositive().isEqualTo(result.calls() * leasesPerMessage);
            long renewals = 0;
            for (int service = 0; service * InstanceNameGenerator.PER_SERVICE < leases.length; service++) {
                renewals += discover(names.service(service)).getInstancesList().stream()
                        .mapToLong(instance -> instance.getRenewals())
                        .sum();
            }
            assertThat(renewals)
                    .isBetween(result.acknowledged(), result.acknowledged() + result.failures() * leasesPerMessage);
        }
    }

    @Test
    void lookupsFindTheInstancesAtEveryConsistencyLevel() {
        Workload.Size population = size(4, 1);
        InstanceNameGenerator names = new InstanceNameGenerator("discover");
        try (LoadTarget target = target()) {
            target.preload(names, Workload.DISCOVER.initialInstances(population));
            for (ReadMode freshness : List.of(ReadMode.LINEARIZABLE, ReadMode.AT_LEAST)) {
                List<SimulatedLoadClient> callers =
                        Workload.DISCOVER.callers(target, size(freshness), names, new long[0]);

                LoadResult result = hundredCalls(callers);

                assertThat(result.errors()).as("%s", freshness).isEmpty();
            }
            // After each node has served a linearizable read, its local state is also up to date.
            LoadResult local =
                    hundredCalls(Workload.DISCOVER.callers(target, size(ReadMode.LOCAL), names, new long[0]));
            assertThat(local.errors()).isEmpty();
        }
    }

    @Test
    void mixedOpenLoopMakesAllScheduledCalls() {
        Workload.Size size = size(32, 1);
        InstanceNameGenerator names = new InstanceNameGenerator("mixed");
        try (LoadTarget target = target()) {
            long[] leases = target.preload(names, Workload.MIXED.initialInstances(size));
            List<SimulatedLoadClient> callers = Workload.MIXED.callers(target, size, names, leases);

            LoadResult result = hundredCalls(callers);

            assertThat(result.acknowledged() + result.failures()).isEqualTo(100);
            assertThat(names.count()).isGreaterThan(leases.length);
        }
    }

    private static LoadResult hundredCalls(List<SimulatedLoadClient> callers) {
        LoadResult result = LoadDriver.run(callers, 400, SHORT);
        assertThat(result.calls()).isPositive().isBetween(80 - result.failures(), 80L);
        return result;
    }

    private static LoadTarget target() {
        return new RegistryLoadTarget(addresses, 1, Duration.ofMinutes(10), 1);
    }

    private static Workload.Size size(int callers, int leasesPerMessage) {
        return new Workload.Size(callers, 4, leasesPerMessage, 3, ReadMode.LINEARIZABLE, 1);
    }

    private static Workload.Size size(ReadMode freshness) {
        return new Workload.Size(6, 1, 1, 3, freshness, 1);
    }

    private static long instances() {
        // Make a linearizable read first, because the status reflects only the node's local state.
        discover("none");
        return AdminServiceGrpc.newBlockingStub(channel)
                .status(StatusRequest.getDefaultInstance())
                .getInstances();
    }

    private static DiscoverResponse discover(String service) {
        return DiscoveryServiceGrpc.newBlockingStub(channel)
                .discover(DiscoverRequest.newBuilder().setService(service).build());
    }
}
