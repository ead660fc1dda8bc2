package io.serviceregistry.client.federation;

import static io.serviceregistry.client.testkit.LongAwait.await;
import static io.serviceregistry.node.boot.SharedFederation.EAST;
import static io.serviceregistry.node.boot.SharedFederation.NORTH;
import static io.serviceregistry.node.boot.SharedFederation.WEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.NameResolverRegistry;
import io.grpc.netty.NettyChannelBuilder;
import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.ClusterDiscovery;
import io.serviceregistry.client.ClusterResult;
import io.serviceregistry.client.Drain;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSelection;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistrationOptions;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.ServiceInstances;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.ServiceSnapshot;
import io.serviceregistry.client.ServiceSummary;
import io.serviceregistry.client.ServiceView;
import io.serviceregistry.client.ServicesQuery;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.balance.Balancer;
import io.serviceregistry.client.balance.Choice;
import io.serviceregistry.client.grpc.RegistryNameResolverProvider;
import io.serviceregistry.client.testkit.NameEchoServer;
import io.serviceregistry.client.testkit.TestInstances;
import io.serviceregistry.node.boot.SharedFederation;
import io.serviceregistry.node.testkit.Shared;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests reads of remote clusters, failover and the management of links through real nodes. */
@Timeout(180)
class ClientFailoverClusterTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final SharedFederation federation;
    private final RegistryClient east;
    private final RegistryClient west;

    ClientFailoverClusterTest(@Shared SharedFederation federation) {
        this.federation = federation;
        this.east = RegistryClient.builder().addresses(federation.address(EAST)).build();
        this.west = RegistryClient.builder().addresses(federation.address(WEST)).build();
    }

    @AfterEach
    void closeClients() {
        east.close();
        west.close();
    }

    @Test
    void readsANamedCluster() {
        register(EAST, "named", "e-1");
        register(WEST, "named", "w-1");
        federation.awaitMirrored(WEST);

        ClusterDiscovery inWest = east.discovery(ClusterChoice.named(WEST));
        ClusterResult<ServiceInstances> found = inWest.discover(ServiceQuery.of("named"));
        assertThat(TestInstances.ids(found.value().instances())).containsExactly("w-1");
        assertThat(found.cluster()).isEqualTo(WEST);
        assertThat(found.value().header().age()).isNotNull();
        assertThat(east.discovery(ClusterChoice.DEFAULT)
                        .discover(ServiceQuery.of("named"))
                        .cluster())
                .isEqualTo(EAST);
        assertThat(inWest.allServices(ServicesQuery.of("default").withPageSize(1)))
                .extracting(ServiceSummary::service)
                .contains("named");

        InstanceWatch watch = inWest.watch(WatchQuery.of("named"));
        watch.awaitSynced(TIMEOUT);
        assertThat(watch.currentInCluster().cluster()).isEqualTo(WEST);
        register(WEST, "named", "w-2");
        await().untilAsserted(() ->
                assertThat(TestInstances.ids(watch.current().all())).containsExactly("w-1", "w-2"));

        assertThatThrownBy(() -> east.discovery(ClusterChoice.named("south"))
                        .view(ViewQuery.of("named"))
                        .awaitSynced(TIMEOUT))
                .isInstanceOfSatisfying(
                        RegistryException.class,
                        error -> assertThat(error.reason()).isEqualTo(ErrorReason.UNKNOWN_CLUSTER));
    }

    @Test
    void failsOverInTheDocumentedOrder() {
        register(EAST, "ordered", "e-1");
        register(WEST, "ordered", "w-1");
        register(NORTH, "ordered", "n-1");
        register(NORTH, "ordered", "n-2");
        ServiceQuery query = ServiceQuery.of("ordered");
        ClusterDiscovery failover = east.discovery(ClusterChoice.failover(1));
        ServiceView view = failover.view(ViewQuery.of("ordered"));
        awaitChosen(view, EAST, "e-1");
        await().untilAsserted(() -> assertThat(east.discovery(ClusterChoice.failover(2))
                        .discover(query)
                        .cluster())
                .isEqualTo(NORTH));

        east.deregister(InstanceKey.of("ordered", "e-1"));
        awaitChosen(view, WEST, "w-1");

        federation.freeze(WEST);
        awaitChosen(view, NORTH, "n-1", "n-2");

        east.removeRemote(NORTH);
        awaitChosen(view, WEST, "w-1");
        assertThat(view.isStale()).isTrue();
        assertThat(failover.discover(query).stale()).isTrue();
    }

    @Test
    void callersUnderLoadMoveToTheOtherClusterAndBack() {
        RegistryNameResolverProvider resolver = RegistryNameResolverProvider.of(east);
        NameResolverRegistry.getDefaultRegistry().register(resolver);
        ManagedChannel channel = NettyChannelBuilder.forTarget("registry:///loaded?failover")
                .usePlaintext()
                .build();
        ServiceView view = east.discovery(ClusterChoice.failover(1)).view(ViewQuery.of("loaded"));
        Balancer balancer = Balancer.over(view::current).build();
        try (NameEchoServer remote = new NameEchoServer(WEST);
                NameEchoServer local = new NameEchoServer(EAST)) {
            west.keepRegistered(InstanceSpec.of("loaded", WEST, remote.uri())).awaitRegistered(TIMEOUT);
            federation.awaitMirrored(WEST);
            InstanceSpec spec = InstanceSpec.of("loaded", EAST, local.uri());
            east.register(spec.withLease(LeasePolicy.withoutTtl()));
            awaitChosen(view, EAST, EAST);
            try (ContinuousCaller grpc = new ContinuousCaller(() -> NameEchoServer.fetchName(channel));
                    ContinuousCaller balanced = new ContinuousCaller(() -> chosenId(balancer))) {
                List<ContinuousCaller> callers = List.of(grpc, balanced);
                awaitServedBy(callers, EAST);
                InstanceSelection service = InstanceSelection.in("default").withService("loaded");
                east.drain(Drain.of(service).withIfAvailable(false));
                awaitServedBy(callers, WEST);
                east.undrain(service);
                awaitServedBy(callers, EAST);
                assertThat(callers)
                        .allSatisfy(caller -> assertThat(caller.failure).hasValue(null));

                try (NameEchoServer doomed = new NameEchoServer("doomed")) {
                    Registration registration = east.keepRegistered(
                            InstanceSpec.of("loaded", EAST, doomed.uri())
                                    .withLease(LeasePolicy.ofTtl(Duration.ofSeconds(1))),
                            RegistrationOptions.DEFAULT.keptOnClose());
                    awaitServedBy(List.of(grpc), "doomed");
                    registration.close();
                }
                awaitServedBy(callers, WEST);
                east.keepRegistered(spec);
                awaitServedBy(callers, EAST);
                assertThat(balanced.failure).hasValue(null);
            }
        } finally {
            channel.shutdownNow();
            NameResolverRegistry.getDefaultRegistry().deregister(resolver);
        }
    }

    @Test
    void managesLinks() {
        RemoteLink link = RemoteLink.of("south", List.of(federation.address(NORTH)))
                .withNamespaces(List.of("default"))
                .withPriority(7);
        east.setRemote(link, true);
        await().untilAsserted(() -> {
            RemoteLinkStatus south =
                    east.listRemotes(federation.address(EAST)).find("south").orElseThrow();
            assertThat(south.link()).isEqualTo(link);
            assertThat(south.mirrors()).singleElement().satisfies(mirror -> {
                assertThat(mirror.state()).isEqualTo(MirrorStatus.State.FRESH);
                assertThat(mirror.clusterId()).isEqualTo(NORTH);
                assertThat(mirror.error()).isNull();
            });
        });
        east.removeRemote("south");
        assertThat(east.listRemotes().remotes())
                .extracting(remote -> remote.link().name())
                .containsExactly(WEST, NORTH);
        assertThat(link.withToken("secret").toString()).doesNotContain("secret");
    }

    private void register(String cluster, String service, String id) {
        federation.register(cluster, "default", service, id, "http://" + id + ":80");
    }

    private static void awaitChosen(ServiceView view, String cluster, String... ids) {
        await().untilAsserted(() -> {
            ServiceSnapshot current = view.current();
            assertThat(current.cluster()).isEqualTo(cluster);
            assertThat(TestInstances.ids(current.all())).containsExactly(ids);
        });
    }

    private static void awaitServedBy(List<ContinuousCaller> callers, String name) {
        await().untilAsserted(() ->
                assertThat(callers).allSatisfy(caller -> assertThat(caller.last).isEqualTo(name)));
    }

    private static String chosenId(Balancer balancer) {
        try (Choice choice = balancer.choose()) {
            return choice.instance().key().instanceId();
        }
    }

    /** Repeats a call without pause, and records the last responder and the first failure. */
    private static final class ContinuousCaller implements AutoCloseable {
        private final AtomicReference<RuntimeException> failure = new AtomicReference<>();
        private final AtomicBoolean stopped = new AtomicBoolean();
        private final CompletableFuture<Void> running;
        private volatile String last = "";

        ContinuousCaller(Supplier<String> call) {
            running = CompletableFuture.runAsync(
                    () -> {
                        while (!stopped.get()) {
                            try {
                                last = call.get();
                            } catch (RuntimeException e) {
                                failure.compareAndSet(null, e);
                            }
                            Thread.yield();
                        }
                    },
                    task -> new Thread(task, "continuous-caller").start());
        }

        @Override
        public void close() {
            stopped.set(true);
            running.join();
        }
    }
}
