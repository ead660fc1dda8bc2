package io.serviceregistry.client.cluster;

import static io.serviceregistry.client.cluster.ClusterObserver.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.NameResolverRegistry;
import io.grpc.netty.NettyChannelBuilder;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistrationOptions;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceView;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.grpc.RegistryNameResolverProvider;
import io.serviceregistry.client.testkit.NameEchoServer;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.node.testkit.Shared;
import io.serviceregistry.testkit.TcpProxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests calls to a service that is resolved through the registry, after one of its instances dies without deregistering. */
@LongForm
class DeadEndpointClusterTest {
    private static final String SERVICE = "deserted";
    private static final Duration LEASE = Duration.ofSeconds(2);
    private static final Duration STABLE_PERIOD = Duration.ofSeconds(1);

    private final RegistryClient client;
    private ServiceView view;
    private ManagedChannel channel;

    DeadEndpointClusterTest(@Shared SharedThreeNodeCluster cluster) {
        client = cluster.client();
    }

    @BeforeEach
    void openChannel() {
        view = client.view(ViewQuery.of(SERVICE));
        RegistryNameResolverProvider provider = RegistryNameResolverProvider.of(client);
        NameResolverRegistry.getDefaultRegistry().register(provider);
        try {
            channel = NettyChannelBuilder.forTarget("registry:///" + SERVICE)
                    .usePlaintext()
                    .build();
        } finally {
            NameResolverRegistry.getDefaultRegistry().deregister(provider);
        }
    }

    @AfterEach
    void closeChannel() {
        channel.shutdownNow();
        view.close();
    }

    @Test
    void callsSucceedOnceTheDeadInstanceIsDetected() {
        try (NameEchoServer one = new NameEchoServer("one");
                NameEchoServer two = new NameEchoServer("two");
                NameEchoServer three = new NameEchoServer("three");
                TcpProxy toThree = new TcpProxy(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        new InetSocketAddress(
                                InetAddress.getLoopbackAddress(),
                                URI.create(three.uri()).getPort()));
                PeriodicCaller probe = new PeriodicCaller(channel)) {
            client.register(instance("one", one.uri()).withLease(LeasePolicy.withoutTtl()));
            client.register(instance("two", two.uri()).withLease(LeasePolicy.withoutTtl()));
            Registration third = client.keepRegistered(
                    instance("three", "grpc://127.0.0.1:" + toThree.address().getPort())
                            .withLease(LeasePolicy.ofTtl(LEASE)),
                    RegistrationOptions.DEFAULT.keptOnClose());
            await().atMost(WAIT_TIMEOUT)
                    .until(() ->
                            respondingServers(probe, Duration.ofMillis(500)).equals(Set.of("one", "two", "three")));

            // Process exit: its connections break, so gRPC skips the instance while it is still registered.
            long killed = System.nanoTime();
            two.close();
            await().atMost(WAIT_TIMEOUT).until(() -> probe.succeededFor(STABLE_PERIOD, killed));
            assertThat(view.current().healthy()).hasSize(3);

            // Host failure: connections hang instead of breaking, so only lease expiry reveals it.
            long cut = System.nanoTime();
            toThree.cut();
            third.close(); // stops renewing its lease
            await().atMost(WAIT_TIMEOUT).until(() -> view.current().healthy().size() == 2);
            long noticed = System.nanoTime();
            await().atMost(WAIT_TIMEOUT).until(() -> probe.succeededFor(STABLE_PERIOD, noticed));
            assertThat(probe.failuresSince(cut))
                    .as("calls go to the dead instance until its lease expires")
                    .isNotEmpty();
        }
    }

    private static Set<String> respondingServers(PeriodicCaller probe, Duration window) {
        return probe.since(System.nanoTime() - window.toNanos()).stream()
                .map(PeriodicCaller.CallResult::server)
                .filter(name -> !name.isEmpty())
                .collect(Collectors.toSet());
    }

    private static InstanceSpec instance(String id, String uri) {
        return InstanceSpec.of(SERVICE, id, uri);
    }
}
