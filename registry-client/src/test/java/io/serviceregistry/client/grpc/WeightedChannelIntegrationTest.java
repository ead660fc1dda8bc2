package io.serviceregistry.client.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ConnectivityState;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.NameResolverRegistry;
import io.grpc.netty.NettyChannelBuilder;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.OverridesQuery;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.client.ServiceView;
import io.serviceregistry.client.TrafficShiftPage;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.WeightOverrideRequest;
import io.serviceregistry.client.WeightScope;
import io.serviceregistry.client.testkit.NameEchoServer;
import io.serviceregistry.node.boot.EmbeddedRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests the default balancing of {@code registry:} channels, with a real registry and real servers. */
class WeightedChannelIntegrationTest {
    private static EmbeddedRegistry registry;
    private static RegistryClient client;

    private final Map<String, NameEchoServer> servers = new HashMap<>();
    private final List<ManagedChannel> channels = new ArrayList<>();

    @BeforeAll
    static void startRegistry() {
        registry = EmbeddedRegistry.start();
        client = RegistryClient.builder().addresses(registry.address()).build();
    }

    @AfterAll
    static void stopRegistry() {
        client.close();
        registry.close();
    }

    @AfterEach
    void stopServers() {
        channels.forEach(ManagedChannel::shutdownNow);
        servers.values().forEach(NameEchoServer::close);
    }

    @Test
    void aCanaryKeepsItsShareAfterARestartUnlessThePolicyIsReplaced() {
        client.register(start("canary", "old").withWeight(95));
        client.register(start("canary", "new").withTags(Set.of("canary")));
        client.setWeightOverride(WeightOverrideRequest.of(
                WeightScope.service("default", "canary").withSelector("canary"), 5));
        ManagedChannel channel = channel("canary", ResolverOptions.DEFAULT);
        awaitShare(channel, "new", 5, 100);

        client.deregister(InstanceKey.of("canary", "new"));
        client.register(start("canary", "newer").withTags(Set.of("canary")));
        awaitShare(channel, "newer", 5, 100);
        awaitShare(channel("canary", ResolverOptions.DEFAULT.withPolicy("round_robin")), "newer", 10, 20);
    }

    @Test
    void aWarmupEndsWithoutAWriteAlsoForALaterCaller() {
        client.register(start("warm", "slow").withWarmup(Duration.ofHours(1)));
        client.register(start("warm", "fast").withWarmup(Duration.ofSeconds(1)));
        InstanceKey fast = InstanceKey.of("warm", "fast");
        long revision = client.getInstance(fast).header().revision();

        awaitShare(channel("warm", ResolverOptions.DEFAULT), "fast", 100, 110);

        await().until(() -> client.getInstance(fast).instance().warmupPercent() == 100);
        try (ServiceView later = client.view(ViewQuery.of("warm"))) {
            assertThat(later.awaitSynced(Duration.ofSeconds(30)).all())
                    .extracting(Instance::warmupPercent)
                    .containsExactly(100, 10);
            assertThat(later.current().revision()).isEqualTo(revision);
        }
    }

    @Test
    void callsLeaveAZoneThatRefusesConnections() {
        client.register(start("refusing", "near").withZone("a"));
        client.register(start("refusing", "far").withZone("b"));
        assertThat(count(channel("refusing", ResolverOptions.DEFAULT.withZone("a")), "near", 20))
                .isEqualTo(20);

        servers.get("near").close();

        assertThat(count(channel("refusing", ResolverOptions.DEFAULT.withZone("a")), "far", 20))
                .isEqualTo(20);
    }

    @Test
    void aSilentInstanceInTheOwnZoneStopsNeitherAWorkingNorANewChannel() throws IOException {
        ResolverOptions inZone = ResolverOptions.DEFAULT.withZone("a");
        client.register(start("silent", "far").withZone("b"));
        ManagedChannel working = channel("silent", inZone);
        NameEchoServer.fetchName(working);

        whileASilentInstanceIsDialed("silent", () -> {
            assertThat(count(working, "far", 20)).isEqualTo(20);
            assertThat(count(channel("silent", inZone), "far", 20)).isEqualTo(20);
        });

        client.register(start("silent", "near").withZone("a"));
        awaitShare(working, "near", 20, 20);
    }

    @Test
    void anInstanceWithoutAnAddressDoesNotCountForItsZone() {
        client.register(start("unresolved", "far").withZone("b"));
        client.register(InstanceSpec.of("unresolved", "near", "grpc://near.invalid:1")
                .withZone("a")
                .withLease(LeasePolicy.withoutTtl()));

        assertThat(count(channel("unresolved", ResolverOptions.DEFAULT.withZone("a")), "far", 20))
                .isEqualTo(20);
    }

    @Test
    void theLastResortGetsCallsUntilAHealthyInstanceHasConnected() throws IOException {
        client.register(start("resort", "down").withStatus(ReportedStatus.DOWN));
        ManagedChannel channel = channel("resort", ResolverOptions.DEFAULT);
        NameEchoServer.fetchName(channel);

        whileASilentInstanceIsDialed(
                "resort", () -> assertThat(count(channel, "down", 20)).isEqualTo(20));

        client.register(start("resort", "up"));
        awaitShare(channel, "up", 20, 20);
    }

    @Test
    void aDeregisteredInstanceGetsNoCallsEvenIfNoOtherHasConnected() throws IOException {
        client.register(start("leaving", "old"));
        ManagedChannel channel = channel("leaving", ResolverOptions.DEFAULT);
        NameEchoServer.fetchName(channel);

        whileASilentInstanceIsDialed("leaving", () -> {
            client.deregister(InstanceKey.of("leaving", "old"));
            await().untilAsserted(() -> assertThat(channel.getState(false)).isEqualTo(ConnectivityState.CONNECTING));
        });
    }

    @Test
    void aHungInstanceIsAvoidedAfterFiveTimeouts() {
        client.register(start("hung", "good"));
        client.register(start("hung", "bad"));
        ManagedChannel channel = channel("hung", ResolverOptions.DEFAULT);
        awaitShare(channel, "bad", 10, 20);
        await().until(() -> NameEchoServer.fetchName(channel).equals("good"));
        servers.get("bad").hang();

        for (int i = 0; i < 5; i++) {
            boolean inherited = i % 2 == 0;
            assertThatThrownBy(() -> callWithDeadline(channel, inherited)).hasMessageStartingWith("DEADLINE_EXCEEDED");
            assertThat(NameEchoServer.fetchName(channel)).isEqualTo("good");
        }

        assertThat(count(channel, "good", 20)).isEqualTo(20);
    }

    @Test
    void listsTheOverridesOfANamespaceInPages() {
        WeightScope service = WeightScope.service("paged", "a");
        List<WeightScope> scopes = List.of(
                service,
                service.withSelector("v=2"),
                new WeightScope("paged", "a", "p1", ""),
                WeightScope.service("pages", "a"));
        scopes.forEach(scope -> client.setWeightOverride(WeightOverrideRequest.of(scope, 5)));
        OverridesQuery query = OverridesQuery.all().withNamespace("paged").withPageSize(2);

        TrafficShiftPage first = client.listTrafficShifts(query);
        TrafficShiftPage last = client.listTrafficShifts(query.withPageToken(first.nextPageToken()));

        assertThat(first.overrides())
                .extracting(entry -> entry.override().scope())
                .isEqualTo(scopes.subList(0, 2));
        assertThat(last.overrides())
                .extracting(entry -> entry.override().scope())
                .isEqualTo(scopes.subList(2, 3));
        assertThat(last.nextPageToken()).isEmpty();
    }

    /** Registers an instance in zone a that never completes a handshake, and runs the check once a channel has dialed it. */
    private static void whileASilentInstanceIsDialed(String service, Runnable check) throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 8, InetAddress.getByName("127.0.0.1"))) {
            silent.setSoTimeout(30_000);
            client.register(InstanceSpec.of(service, "silent", "grpc://127.0.0.1:" + silent.getLocalPort())
                    .withZone("a")
                    .withLease(LeasePolicy.withoutTtl()));
            try (Socket dialed = silent.accept()) {
                assertThat(dialed.getInputStream().read()).isNotNegative();
                check.run();
            }
        }
    }

    private InstanceSpec start(String service, String id) {
        return InstanceSpec.of(
                        service,
                        id,
                        servers.computeIfAbsent(id, NameEchoServer::new).uri())
                .withLease(LeasePolicy.withoutTtl());
    }

    private ManagedChannel channel(String service, ResolverOptions options) {
        RegistryNameResolverProvider provider = RegistryNameResolverProvider.of(client, options);
        NameResolverRegistry.getDefaultRegistry().register(provider);
        try {
            ManagedChannel channel = NettyChannelBuilder.forTarget("registry:///" + service)
                    .usePlaintext()
                    .build();
            channels.add(channel);
            return channel;
        } finally {
            NameResolverRegistry.getDefaultRegistry().deregister(provider);
        }
    }

    /** Makes a call with its own deadline, or with one from the context, as inside a server's handler. */
    private static String callWithDeadline(ManagedChannel channel, boolean inherited) throws Exception {
        if (!inherited) {
            return NameEchoServer.fetchName(channel, Duration.ofMillis(300));
        }
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try (Context.CancellableContext context =
                Context.current().withDeadlineAfter(300, TimeUnit.MILLISECONDS, timer)) {
            return context.call(() -> NameEchoServer.fetchName(channel));
        } finally {
            timer.shutdownNow();
        }
    }

    private static void awaitShare(ManagedChannel channel, String id, int expected, int calls) {
        await().untilAsserted(() -> assertThat(count(channel, id, calls)).isEqualTo(expected));
    }

    private static long count(ManagedChannel channel, String id, int calls) {
        return Stream.generate(() -> NameEchoServer.fetchName(channel))
                .limit(calls)
                .filter(id::equals)
                .count();
    }
}
