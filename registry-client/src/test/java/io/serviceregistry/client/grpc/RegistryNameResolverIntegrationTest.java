package io.serviceregistry.client.grpc;

import static io.serviceregistry.client.testkit.LongAwait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerProvider;
import io.grpc.LoadBalancerRegistry;
import io.grpc.ManagedChannel;
import io.grpc.NameResolver;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.SynchronizationContext;
import io.grpc.netty.NettyChannelBuilder;
import io.serviceregistry.client.Drain;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.EmptyReason;
import io.serviceregistry.client.GrantedLease;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSelection;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceUpdate;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.OverrideScope;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.client.ServiceView;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.balance.PanicRule;
import io.serviceregistry.client.balance.Stage;
import io.serviceregistry.client.testkit.NameEchoServer;
import io.serviceregistry.internal.LastKnownHostResolver.HostLookup;
import io.serviceregistry.node.boot.EmbeddedRegistry;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the gRPC name resolver with ordinary channels, a real registry and real servers. */
class RegistryNameResolverIntegrationTest {

    private static EmbeddedRegistry registry;
    private static RegistryClient client;

    private final NameEchoServer one = new NameEchoServer("one");
    private final NameEchoServer two = new NameEchoServer("two");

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
        one.close();
        two.close();
    }

    @Test
    void callsRotateOverTheRegisteredInstances() {
        register("rounds", "i-1", one.uri());
        ManagedChannel channel = channel(client, "registry:///rounds", ResolverOptions.DEFAULT);
        try {
            assertThat(NameEchoServer.fetchName(channel)).isEqualTo("one");
            GrantedLease second = register("rounds", "i-2", two.uri());
            await().until(() -> respondingServers(channel).equals(Set.of("one", "two")));
            client.deregister(InstanceKey.of("rounds", "i-1"));
            await().until(() -> respondingServers(channel).equals(Set.of("two")));
            client.update(InstanceUpdate.of(InstanceKey.of("rounds", "i-2"), second.leaseId())
                    .withStatus(ReportedStatus.DOWN));
            register("rounds", "i-1", one.uri());
            await().until(() -> respondingServers(channel).equals(Set.of("one")));
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void aChannelWithItsOwnDeadlineKeepsItAndStillBalances() {
        register("deadline", "i-1", one.uri());
        register("deadline", "i-2", two.uri());
        Map<String, ?> config = Map.of("methodConfig", List.of(Map.of("name", List.of(Map.of()), "timeout", "2s")));
        ManagedChannel channel = channel(
                client,
                "registry:///deadline",
                ResolverOptions.DEFAULT,
                builder -> builder.defaultServiceConfig(config));
        try {
            await().ignoreExceptions().until(() -> respondingServers(channel).equals(Set.of("one", "two")));
            one.hang();
            two.hang();
            assertThat(CompletableFuture.supplyAsync(() -> NameEchoServer.fetchName(channel, Duration.ofDays(1))))
                    .failsWithin(Duration.ofSeconds(30))
                    .withThrowableOfType(ExecutionException.class)
                    .withMessageContaining("DEADLINE_EXCEEDED");
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void aChannelKeepsThePolicyThatItsServiceConfigNames() {
        register("first", "i-1", one.uri());
        register("first", "i-2", two.uri());
        Map<String, ?> config = Map.of("loadBalancingConfig", List.of(Map.of("pick_first", Map.of())));
        ManagedChannel channel = channel(
                client, "registry:///first", ResolverOptions.DEFAULT, builder -> builder.defaultServiceConfig(config));
        try {
            assertThat(Stream.generate(() -> NameEchoServer.fetchName(channel))
                            .limit(200)
                            .distinct())
                    .hasSize(1);
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void aChannelStillBalancesAfterItWasIdle() {
        register("idle", "i-1", one.uri());
        register("idle", "i-2", two.uri());
        ManagedChannel channel = channel(client, "registry:///idle", ResolverOptions.DEFAULT);
        try {
            for (int round = 0; round < 3; round++) {
                await().until(() -> respondingServers(channel).equals(Set.of("one", "two")));
                channel.enterIdle();
            }
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void aPolicyOfTheApplicationCanBuildOnPickFirst() {
        register("custom", "i-1", one.uri());
        LoadBalancerRegistry policies = LoadBalancerRegistry.getDefaultRegistry();
        LoadBalancerProvider custom = new LoadBalancerProvider() {
            @Override
            public boolean isAvailable() {
                return true;
            }

            @Override
            public int getPriority() {
                return 5;
            }

            @Override
            public String getPolicyName() {
                return "custom";
            }

            @Override
            public NameResolver.ConfigOrError parseLoadBalancingPolicyConfig(Map<String, ?> config) {
                return policies.getProvider("pick_first").parseLoadBalancingPolicyConfig(config);
            }

            @Override
            public LoadBalancer newLoadBalancer(LoadBalancer.Helper helper) {
                return policies.getProvider("pick_first").newLoadBalancer(helper);
            }
        };
        policies.register(custom);
        ManagedChannel channel = channel(client, "registry:///custom", ResolverOptions.DEFAULT.withPolicy("custom"));
        try {
            assertThat(NameEchoServer.fetchName(channel)).isEqualTo("one");
        } finally {
            channel.shutdownNow();
            policies.deregister(custom);
        }
    }

    @Test
    void rejectsAnUnknownPolicy() {
        assertThatThrownBy(() -> channel(client, "registry:///rounds", ResolverOptions.DEFAULT.withPolicy("rr")))
                .hasMessage("policy: rr (expected: one in gRPC's LoadBalancerRegistry)");
    }

    @Test
    void aClosedClientReleasesTheScheme() {
        register("twice", "i-1", one.uri());
        for (int round = 0; round < 2; round++) {
            try (RegistryClient own =
                    RegistryClient.builder().addresses(registry.address()).build()) {
                NameResolverRegistry.getDefaultRegistry().register(RegistryNameResolverProvider.of(own));
                ManagedChannel channel = NettyChannelBuilder.forTarget("registry:///twice")
                        .usePlaintext()
                        .build();
                try {
                    assertThat(NameEchoServer.fetchName(channel)).isEqualTo("one");
                } finally {
                    channel.shutdownNow();
                }
            }
        }
    }

    @Test
    void callsFailWithTheReasonIfThereIsNoInstance() {
        ManagedChannel channel = channel(client, "registry:///nobody", ResolverOptions.DEFAULT);
        try {
            assertThatThrownBy(() -> NameEchoServer.fetchName(channel))
                    .isInstanceOf(StatusRuntimeException.class)
                    .hasMessageContaining("no instance of default/nobody can be called: NO_SUCH_SERVICE");
            register("nobody", "i-1", one.uri());
            await().ignoreExceptions()
                    .until(() -> NameEchoServer.fetchName(channel).equals("one"));
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void reportsAnInvalidServiceName() {
        ManagedChannel channel = channel(client, "registry:///no%20such", ResolverOptions.DEFAULT);
        try {
            assertThatThrownBy(() -> NameEchoServer.fetchName(channel))
                    .isInstanceOf(StatusRuntimeException.class)
                    .hasMessageContaining("services[0]");
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void usesFallbackAddressesUntilTheRegistryIsReached() {
        try (RegistryClient lost =
                RegistryClient.builder().addresses("127.0.0.1:1").build()) {
            ManagedChannel nowhere = channel(lost, "registry:///rounds", ResolverOptions.DEFAULT);
            ManagedChannel fixed = channel(
                    lost, "registry:///rounds", ResolverOptions.DEFAULT.withView(view -> view.withFallback(one.uri())));
            try {
                assertThatThrownBy(() -> NameEchoServer.fetchName(nowhere))
                        .isInstanceOf(StatusRuntimeException.class)
                        .hasMessageContaining("the registry has not been reached");
                assertThat(NameEchoServer.fetchName(fixed)).isEqualTo("one");
            } finally {
                nowhere.shutdownNow();
                fixed.shutdownNow();
            }
        }
    }

    @Test
    void addressesCarryInstanceZoneAndWeight() {
        client.register(spec("weighed", "i-1", one.uri()).withZone("a").withWeight(7));
        try (RecordingResolver resolved =
                new RecordingResolver("registry:///default/weighed", ResolverOptions.DEFAULT)) {
            EquivalentAddressGroup address = resolved.awaitAddresses(1).get(0);
            assertThat(address.getAttributes().get(RegistryAttributes.INSTANCE))
                    .isEqualTo(InstanceKey.of("default/weighed", "i-1"));
            assertThat(address.getAttributes().get(RegistryAttributes.ZONE)).isEqualTo("a");
            assertThat(address.getAttributes().get(RegistryAttributes.WEIGHT)).isEqualTo(7);
        }
    }

    @Test
    void theZoneIsPreferredAndAnUnhealthyInstanceIsTheLastResort() {
        client.register(spec("zoned", "i-1", one.uri()).withZone("a").withStatus(ReportedStatus.DOWN));
        client.register(spec("zoned", "i-2", two.uri()).withZone("b"));
        try (RecordingResolver near =
                        new RecordingResolver("registry:///zoned", ResolverOptions.DEFAULT.withZone("a"));
                RecordingResolver strict = new RecordingResolver(
                        "registry:///zoned", ResolverOptions.DEFAULT.withHealth(PanicRule.never()))) {
            assertThat(ids(near.awaitAddresses(1))).containsExactly("i-2");
            client.register(spec("zoned", "i-1", one.uri()).withZone("a"));
            await().untilAsserted(() -> assertThat(ids(near.latest)).containsExactly("i-1"));
            client.register(spec("zoned", "i-2", two.uri()).withZone("b").withStatus(ReportedStatus.DOWN));
            client.register(spec("zoned", "i-1", one.uri()).withZone("b").withStatus(ReportedStatus.DOWN));
            await().untilAsserted(() -> assertThat(ids(near.latest)).containsExactly("i-1", "i-2"));
            await().untilAsserted(() -> assertThat(strict.latest).isEmpty());
        }
    }

    @Test
    void choosesTheEndpointByNameThenSchemeThenPosition() {
        client.register(InstanceSpec.of(InstanceKey.of("endpoints", "i-1"))
                .withEndpoint("web", "http://127.0.0.1:1")
                .withEndpoint("", "grpc://127.0.0.1:2")
                .withEndpoint("grpc", "http://127.0.0.1:3")
                .withLease(LeasePolicy.withoutTtl()));
        client.register(InstanceSpec.of(InstanceKey.of("endpoints", "i-2"))
                .withEndpoint("web", "http://127.0.0.1:4")
                .withEndpoint("", "grpc://127.0.0.1:5")
                .withLease(LeasePolicy.withoutTtl()));
        client.register(spec("endpoints", "i-3", "http://127.0.0.1"));
        try (RecordingResolver resolved = new RecordingResolver("registry:///endpoints", ResolverOptions.DEFAULT)) {
            assertThat(resolved.awaitAddresses(3))
                    .extracting(group -> group.getAddresses().get(0).toString())
                    .containsExactly("/127.0.0.1:3", "/127.0.0.1:5", "/127.0.0.1:80");
        }
    }

    @Test
    void aHostMayHaveAnUnderscoreAndCapitals() {
        register("stacked", "i-1", "GRPC://Stack_Payment_1:9000");
        register("stacked", "i-2", "HTTPS://[::1]");
        try (RecordingResolver resolved =
                new RecordingResolver("registry:///stacked", ResolverOptions.DEFAULT, host -> {
                    assertThat(host).isEqualTo("stack_payment_1");
                    return new InetAddress[] {InetAddress.getLoopbackAddress()};
                })) {
            assertThat(resolved.awaitAddresses(2))
                    .extracting(group -> group.getAddresses().get(0))
                    .containsExactly(
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), 9000),
                            new InetSocketAddress("::1", 443));
        }
    }

    @Test
    void aSlowDnsLookupDoesNotDelayOtherInstances() {
        CountDownLatch found = new CountDownLatch(1);
        register("slow", "i-1", one.uri());
        register("slow", "i-2", "grpc://slow.example:9000");
        try (RecordingResolver resolved = new RecordingResolver("registry:///slow", ResolverOptions.DEFAULT, host -> {
            awaitUninterrupted(found);
            return new InetAddress[] {InetAddress.getLoopbackAddress()};
        })) {
            assertThat(ids(resolved.awaitAddresses(1))).containsExactly("i-1");
            register("slow", "i-3", two.uri());
            await().untilAsserted(() -> assertThat(ids(resolved.latest)).containsExactly("i-1", "i-3"));
            client.deregister(InstanceKey.of("slow", "i-1"));
            await().untilAsserted(() -> assertThat(ids(resolved.latest)).containsExactly("i-3"));
            found.countDown();
            await().untilAsserted(() -> assertThat(ids(resolved.latest)).containsExactly("i-2", "i-3"));
        }
    }

    @ParameterizedTest
    @MethodSource("balancings")
    void disconnectsIfAnOverrideTakesTheServiceOut(PolicyCase balancing) {
        String service = balancing.service();
        InstanceKey key = InstanceKey.of(service, "i-1");
        register(service, "i-1", one.uri());
        ManagedChannel channel = channel(client, "registry:///" + service, balancing.options(), balancing.settings());
        try {
            assertThat(NameEchoServer.fetchName(channel)).isEqualTo("one");
            InstanceSelection selection = InstanceSelection.of(OverrideScope.instance(key));
            client.drain(Drain.of(selection)
                    .withStatus(EffectiveStatus.OUT_OF_SERVICE)
                    .withIfAvailable(false));
            await().untilAsserted(() -> assertThatThrownBy(() -> NameEchoServer.fetchName(channel))
                    .hasMessageContaining("no instance of default/" + service + " can be called: ALL_DRAINING"));
            client.undrain(selection);
            await().ignoreExceptions()
                    .until(() -> NameEchoServer.fetchName(channel).equals("one"));
        } finally {
            channel.shutdownNow();
        }
    }

    /** A test case with a load balancing policy that is set by the resolver or by the channel. */
    private record PolicyCase(String service, ResolverOptions options, Consumer<NettyChannelBuilder> settings) {}

    private static Stream<PolicyCase> balancings() {
        Map<String, ?> roundRobin = Map.of("loadBalancingConfig", List.of(Map.of("round_robin", Map.of())));
        ResolverOptions byTheChannel = ResolverOptions.DEFAULT.withPolicy("");
        return Stream.of(
                new PolicyCase("out-by-resolver", ResolverOptions.DEFAULT, channel -> {}),
                new PolicyCase("out-round-robin", ResolverOptions.DEFAULT.withPolicy("round_robin"), channel -> {}),
                new PolicyCase("out-pick-first", ResolverOptions.DEFAULT.withPolicy("pick_first"), channel -> {}),
                new PolicyCase("out-by-channel", byTheChannel, channel -> channel.defaultServiceConfig(roundRobin)),
                new PolicyCase(
                        "out-by-channel-alone",
                        ResolverOptions.DEFAULT,
                        channel -> channel.defaultServiceConfig(roundRobin).disableServiceConfigLookUp()));
    }

    @Test
    void keepsTheLastExpiredInstanceUntilAnotherRegisters() {
        register("silent", "i-1", one.uri());
        try (RecordingResolver resolved = new RecordingResolver("registry:///silent", ResolverOptions.DEFAULT);
                ServiceView view = client.view(ViewQuery.of("silent"))) {
            assertThat(ids(resolved.awaitAddresses(1))).containsExactly("i-1");
            client.register(InstanceSpec.of("silent", "i-1", one.uri())
                    .withLease(new LeasePolicy(Duration.ofSeconds(1), Duration.ZERO)));
            await().untilAsserted(
                            () -> assertThat(view.current().whyNoneHealthy()).contains(EmptyReason.NO_SUCH_SERVICE));
            register("silent", "i-2", two.uri());
            await().untilAsserted(() -> assertThat(ids(resolved.latest)).containsExactly("i-2"));
            assertThat(resolved.results)
                    .allSatisfy(result -> assertThat(
                                    ids(result.getAddressesOrError().getValue()))
                            .containsAnyOf("i-1", "i-2"));
        }
    }

    @Test
    void dropsTheLastExpiredInstanceIfOnlyPassingOnesAreWanted() {
        register("strict", "i-1", one.uri());
        try (RecordingResolver resolved = new RecordingResolver(
                "registry:///strict", ResolverOptions.DEFAULT.withView(ViewQuery::withPassingOnly))) {
            assertThat(ids(resolved.awaitAddresses(1))).containsExactly("i-1");
            client.register(InstanceSpec.of("strict", "i-1", one.uri())
                    .withLease(new LeasePolicy(Duration.ofSeconds(1), Duration.ZERO)));
            await().untilAsserted(() -> assertThat(resolved.latest).isEmpty());
        }
    }

    @Test
    void dropsTheHolderOfAnExclusiveTagWhenItExpires() {
        InstanceSpec holder = InstanceSpec.of("led", "i-1", one.uri()).withExclusiveTags(Set.of("primary"));
        client.register(holder);
        try (RecordingResolver resolved = new RecordingResolver("registry:///led", ResolverOptions.DEFAULT)) {
            assertThat(ids(resolved.awaitAddresses(1))).containsExactly("i-1");

            client.register(holder.withLease(new LeasePolicy(Duration.ofSeconds(1), Duration.ZERO)));

            await().untilAsserted(() -> assertThat(resolved.latest).isEmpty());
        }
    }

    @Test
    void anIdleChannelFailsAfterItsClientIsClosed() {
        register("closed", "i-1", one.uri());
        RegistryClient closing =
                RegistryClient.builder().addresses(registry.address()).build();
        ManagedChannel channel = channel(closing, "registry:///closed", ResolverOptions.DEFAULT);
        try {
            assertThat(NameEchoServer.fetchName(channel)).isEqualTo("one");
            closing.close();
            assertThat(NameEchoServer.fetchName(channel))
                    .as("the channel keeps its last addresses")
                    .isEqualTo("one");
            channel.enterIdle(); // as gRPC does after 30 minutes without a call
            assertThatThrownBy(() -> NameEchoServer.fetchName(channel))
                    .hasMessageStartingWith("UNAVAILABLE: failed to resolve default/closed: client")
                    .hasMessageContaining("closed");
        } finally {
            channel.shutdownNow();
            closing.close();
        }
    }

    @Test
    void recoversFromExceptionsInApplicationCallbacks() {
        register("defective", "i-1", one.uri());
        AtomicBoolean fails = new AtomicBoolean(true);
        UnaryOperator<ViewQuery> view = query -> query.withSelector(failing(fails, ""));
        Stage health = instances -> failing(fails, PanicRule.DEFAULT.select(instances));
        ManagedChannel byQuery = channel(client, "registry:///defective", ResolverOptions.DEFAULT.withView(view));
        ManagedChannel byHealth = channel(client, "registry:///defective", ResolverOptions.DEFAULT.withHealth(health));
        try {
            for (ManagedChannel channel : List.of(byQuery, byHealth)) {
                assertThatThrownBy(() -> NameEchoServer.fetchName(channel))
                        .hasMessage("UNAVAILABLE: failed to resolve default/defective: a defect");
            }
            fails.set(false);
            for (ManagedChannel channel : List.of(byQuery, byHealth)) {
                await().ignoreExceptions()
                        .until(() -> NameEchoServer.fetchName(channel).equals("one"));
            }
        } finally {
            byQuery.shutdownNow();
            byHealth.shutdownNow();
        }
    }

    @Test
    void worksIfTheOffloadExecutorRejectsTasks() {
        register("refused", "i-1", one.uri());
        ManagedChannel channel = channel(
                client,
                "registry:///refused",
                ResolverOptions.DEFAULT,
                builder -> builder.offloadExecutor(task -> {
                    throw new RejectedExecutionException("full");
                }));
        try {
            assertThat(NameEchoServer.fetchName(channel)).isEqualTo("one");
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void worksIfNoThreadCanBeStarted() {
        register("threadless", "i-1", one.uri());
        ManagedChannel channel = channel(
                client,
                "registry:///threadless",
                ResolverOptions.DEFAULT,
                builder -> builder.offloadExecutor(task -> {
                    throw new OutOfMemoryError("unable to create native thread");
                }));
        try {
            assertThat(NameEchoServer.fetchName(channel)).isEqualTo("one");
        } finally {
            channel.shutdownNow();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "registry:payment",
                "registry:///",
                "registry:///a/b/c",
                "registry:///a//",
                "registry://host:7400/payment",
                "registry:///payment?zone=a",
                "registry:///payment?cluster=west&failover",
                "registry:///payment?failover&min-healthy=0",
                "registry:///payment#x"
            })
    void rejectsMalformedTargets(String target) {
        assertThatThrownBy(() -> RegistryTarget.parse(URI.create(target)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("target: " + target + " (expected: registry:///service or registry:///namespace/service,"
                        + " optionally followed by ?cluster=NAME, ?failover or ?failover&min-healthy=N)");
    }

    private static GrantedLease register(String service, String id, String uri) {
        return client.register(spec(service, id, uri));
    }

    private static InstanceSpec spec(String service, String id, String uri) {
        return InstanceSpec.of(service, id, uri).withLease(LeasePolicy.withoutTtl());
    }

    private static Set<String> respondingServers(ManagedChannel channel) {
        Set<String> names = new TreeSet<>();
        for (int i = 0; i < 10; i++) {
            names.add(NameEchoServer.fetchName(channel));
        }
        return names;
    }

    private static List<String> ids(List<EquivalentAddressGroup> addresses) {
        return addresses.stream()
                .map(group -> group.getAttributes().get(RegistryAttributes.INSTANCE))
                .map(InstanceKey::instanceId)
                .toList();
    }

    private static <T> T failing(AtomicBoolean fails, T otherwise) {
        if (fails.get()) {
            throw new IllegalStateException("a defect");
        }
        return otherwise;
    }

    private static void awaitUninterrupted(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static ManagedChannel channel(RegistryClient by, String target, ResolverOptions options) {
        return channel(by, target, options, unchanged -> {});
    }

    private static ManagedChannel channel(
            RegistryClient by, String target, ResolverOptions options, Consumer<NettyChannelBuilder> settings) {
        NameResolverRegistry resolvers = NameResolverRegistry.getDefaultRegistry();
        RegistryNameResolverProvider provider = RegistryNameResolverProvider.of(by, options);
        resolvers.register(provider);
        try {
            NettyChannelBuilder builder = NettyChannelBuilder.forTarget(target).usePlaintext();
            settings.accept(builder);
            return builder.build();
        } finally {
            resolvers.deregister(provider); // a channel keeps the provider that it was built with
        }
    }

    /** Starts a name resolver without a channel, and records its results. */
    private static final class RecordingResolver extends NameResolver.Listener2 implements AutoCloseable {
        private final Queue<Throwable> defects = new ConcurrentLinkedQueue<>();
        private final Queue<NameResolver.ResolutionResult> results = new ConcurrentLinkedQueue<>();
        private final ExecutorService offload = Executors.newCachedThreadPool();
        private final NameResolver resolver;
        private volatile List<EquivalentAddressGroup> latest = List.of();

        RecordingResolver(String target, ResolverOptions options) {
            this(target, options, InetAddress::getAllByName);
        }

        RecordingResolver(String target, ResolverOptions options, HostLookup lookUp) {
            NameResolver.Args args = NameResolver.Args.newBuilder()
                    .setDefaultPort(0)
                    .setProxyDetector(address -> null)
                    .setOffloadExecutor(offload)
                    .setSynchronizationContext(new SynchronizationContext((thread, defect) -> defects.add(defect)))
                    .setServiceConfigParser(new NameResolver.ServiceConfigParser() {
                        @Override
                        public NameResolver.ConfigOrError parseServiceConfig(Map<String, ?> config) {
                            return NameResolver.ConfigOrError.fromConfig(config);
                        }
                    })
                    .build();
            resolver =
                    new RegistryNameResolver(client, RegistryTarget.parse(URI.create(target)), options, args, lookUp);
            resolver.start(this);
        }

        List<EquivalentAddressGroup> awaitAddresses(int count) {
            await().until(() -> latest.size() == count);
            return latest;
        }

        @Override
        public void onResult(NameResolver.ResolutionResult result) {
            results.add(result);
            latest = result.getAddressesOrError().hasValue()
                    ? result.getAddressesOrError().getValue()
                    : List.of();
        }

        @Override
        public void onError(Status error) {
            latest = List.of();
        }

        @Override
        public void close() {
            resolver.shutdown();
            offload.shutdownNow();
            assertThat(defects).isEmpty();
        }
    }
}
