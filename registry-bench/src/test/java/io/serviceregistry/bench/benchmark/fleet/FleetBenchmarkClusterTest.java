package io.serviceregistry.bench.benchmark.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.EventLoopGroup;
import io.serviceregistry.bench.benchmark.compare.BenchmarkedGrpcCluster;
import io.serviceregistry.bench.benchmark.compare.EtcdCluster;
import io.serviceregistry.bench.benchmark.compare.LaunchedRegistryCluster;
import io.serviceregistry.bench.load.DaemonThreadFactories;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.testkit.Polling;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the fleet benchmark passes on a healthy cluster, and that it detects the failures that it exists for. */
@LongForm
@EnabledOnOs(OS.LINUX) // Needs /proc, and the whole of 127.0.0.0/8.
class FleetBenchmarkClusterTest {
    private static final int CLIENTS = 12;
    private static final String SMALL = "--fleets grpc --clients 12 --warm-up-clients 0 --server-nice 0 --linger 0 ";

    @Test
    void smallFleetPassesEveryPhase() {
        assertThat(FleetCommandTest.run(SMALL + "--steady 1 --rolling-pause 0 --rebalance 0", 0))
                .contains("grpc steady", "grpc leader", "grpc rolling", "grpc restart", "PASSED");
    }

    @Test
    void replicasKeepTheirClientsWhileAllVotersRestart() {
        assertThat(FleetCommandTest.run(SMALL + "--replicas 2 --phases restart", 0))
                .contains(" 6/6 ", "then renewed s", "PASSED")
                .containsPattern("(?m)^grpc restart .* 0 +0 +[0-9.]+ +-?[0-9.]+$");
    }

    @Test
    void lostConnectionToAReplicaFailsThePhase(@TempDir Path directory) {
        FleetServerOptions servers = new FleetServerOptions();
        servers.niceness = 0;
        FleetTimingOptions timing = new FleetTimingOptions();
        timing.steadySeconds = 0;
        try (var cluster = servers.newCluster(
                FleetKind.GRPC, directory.resolve("nodes"), Path.of("..").toAbsolutePath())) {
            servers.start(cluster, 1);
            var factory =
                    new FleetClientFactory(FleetKind.GRPC, cluster, new FleetLayout(CLIENTS), new FleetLosses(), false);
            try (var fleet = new ClientFleet(CLIENTS, 1, factory::create)) {
                FleetRun run = new FleetRun(factory, fleet, timing, System.out::println);
                assertThat(run.run(FleetPhase.START, false).failures()).isEmpty();

                cluster.process("r1").kill();
                cluster.start("r1");

                assertThat(run.run(FleetPhase.STEADY, false).failures())
                        .anyMatch(failure -> failure.endsWith("connections to replicas were lost"));
            }
        }
    }

    @Test
    void fleetThatDoesNotRecoverInTimeFailsTheRun() {
        assertThat(FleetCommandTest.run(SMALL + "--timeout 0", 1))
                .contains("grpc start: not recovered")
                .doesNotContain("grpc steady");
    }

    @Test
    void expiryInEachApiOfASecureRegistryFailsThePhase(@TempDir Path directory) {
        Path checkout = Path.of("..").toAbsolutePath();
        List<String> launcher =
                List.of(new FleetServerOptions().launcher(checkout).toString());
        String settings = FleetKind.EUREKA.settings() + FleetKind.CONSUL.settings();
        try (var registry = new LaunchedRegistryCluster(directory, checkout, launcher, settings)) {
            registry.startAllSecure();
            stallOneClientOfEach(List.of(FleetKind.GRPC, FleetKind.REST, FleetKind.EUREKA, FleetKind.CONSUL), registry);
            assertThat(ExpiryMetricReader.read(registry, FleetKind.GRPC)).hasValue(3);
            assertThat(ExpiryMetricReader.read(registry, FleetKind.EUREKA)).hasValue(1);
        }
    }

    @Test
    void expiryInEtcdFailsThePhase(@TempDir Path directory) {
        assumeTrue(Files.isExecutable(EtcdCluster.DEFAULT_PROGRAM), "no etcd: Debian's package is etcd-server");
        try (var etcd = new EtcdCluster(directory, List.of(EtcdCluster.DEFAULT_PROGRAM.toString()))) {
            etcd.enableTls();
            etcd.startAll();
            stallOneClientOfEach(List.of(FleetKind.ETCD), etcd);
        }
    }

    /** Starts a mixed fleet, and blocks the event loop of its last clients until their leases have expired. */
    private static void stallOneClientOfEach(List<FleetKind> kinds, BenchmarkedGrpcCluster cluster) {
        FleetLosses losses = new FleetLosses();
        List<FleetClientFactory> factories = kinds.stream()
                .map(kind -> new FleetClientFactory(kind, cluster, new FleetLayout(CLIENTS), losses, false))
                .toList();
        EventLoopGroup stalled = DaemonThreadFactories.eventLoops(1);
        Function<FleetHost, FleetClient> clients = host -> {
            var loop = host.index() < CLIENTS - kinds.size() ? host.loop() : stalled.next();
            return factories
                    .get(host.index() % kinds.size())
                    .create(new FleetHost(host.index(), loop, host.handshakes(), host.sockets()));
        };
        FleetTimingOptions timing = new FleetTimingOptions();
        timing.steadySeconds = 0;
        CompletableFuture<Void> resume = new CompletableFuture<>();
        try (var fleet = new ClientFleet(CLIENTS, 1, clients)) {
            FleetRun run = new FleetRun(factories.get(0), fleet, timing, System.out::println);
            FleetPhaseResult start = run.run(FleetPhase.START, false);
            assertThat(start.failures()).isEmpty();
            assertThat(start.connectionsPerClient()).isGreaterThanOrEqualTo(1);

            stalled.execute(resume::join);
            await().atMost(Polling.TIMEOUT)
                    .untilAsserted(() -> assertThat(losses.peek().expired()).isEqualTo(kinds.size()));
            resume.complete(null);

            FleetPhaseResult steady = run.run(FleetPhase.STEADY, false);
            assertThat(steady.failures())
                    .singleElement()
                    .asString()
                    .contains(": " + kinds.size() + " live leases expired");
            assertThat(steady.losses().leftEvents()).isPositive();
        } finally {
            resume.complete(null);
            var unused = stalled.shutdownGracefully();
        }
    }
}
