package io.serviceregistry.client.cluster;

import static io.serviceregistry.client.cluster.ClusterObserver.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.ManagedChannel;
import io.grpc.NameResolverRegistry;
import io.grpc.netty.NettyChannelBuilder;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistrationState;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.ServiceSnapshot;
import io.serviceregistry.client.ServiceView;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.grpc.RegistryNameResolverProvider;
import io.serviceregistry.client.testkit.NameEchoServer;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.NodeProcesses;
import io.serviceregistry.testkit.TcpProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a client with a registration, a view and ongoing calls to a service survives registry failures without a restart. The client
 * reaches the nodes through proxies that can be partitioned. Other clients connect directly.
 */
@LongForm
class ClientResilienceClusterTest {
    private static final String CLIENT_HOST = "127.0.0.2";
    private static final Duration TTL = Duration.ofSeconds(3);
    private static final Duration REMOVE_AFTER = Duration.ofSeconds(2);
    private static final InstanceKey ME = InstanceKey.of("default/order", "me");

    @TempDir
    private Path directory;

    private final List<TcpProxy> links = new ArrayList<>();
    private NodeProcesses nodes;
    private RegistryClient outside;
    private RegistryClient client;
    private Registration registration;
    private ServiceView view;
    private ManagedChannel channel;
    private int changes;

    @BeforeEach
    void start() {
        assumeTrue(canListenAt(CLIENT_HOST), CLIENT_HOST + " is no address of this machine: not tested here");
        nodes = NodeProcesses.planned(3, directory, NodeEnvironment.LOOPBACK)
                .withClientHost(CLIENT_HOST)
                .startAndAwait();
        for (String address : nodes.addresses()) {
            InetSocketAddress node = address(address);
            links.add(new TcpProxy(new InetSocketAddress(CLIENT_HOST, node.getPort()), node));
        }
        outside = RegistryClient.builder()
                .addresses(nodes.addresses())
                .name("outside")
                .build();
        client = RegistryClient.builder()
                .addresses(links.stream()
                        .map(link -> CLIENT_HOST + ':' + link.address().getPort())
                        .toList())
                .build();
        registration = client.keepRegistered(
                InstanceSpec.of(ME).withLease(LeasePolicy.ofTtl(TTL).withRemoveAfter(REMOVE_AFTER)));
        registration.awaitRegistered(WAIT_TIMEOUT);
        view = client.view(ViewQuery.of("payment"));
        view.awaitSynced(WAIT_TIMEOUT);
        RegistryNameResolverProvider provider = RegistryNameResolverProvider.of(client);
        NameResolverRegistry.getDefaultRegistry().register(provider);
        try {
            channel = NettyChannelBuilder.forTarget("registry:///payment")
                    .usePlaintext()
                    .build();
        } finally {
            NameResolverRegistry.getDefaultRegistry().deregister(provider);
        }
    }

    @AfterEach
    void stop() {
        if (nodes == null) {
            return;
        }
        channel.shutdownNow();
        client.close();
        outside.close();
        links.forEach(TcpProxy::close);
        nodes.close();
    }

    @Test
    void registrationAndViewSurviveNodeFailuresAndPartitions() {
        try (NameEchoServer server = new NameEchoServer("one");
                PeriodicCaller probe = new PeriodicCaller(channel)) {
            outside.register(payment("one", server.uri()).withLease(LeasePolicy.withoutTtl()));
            await().atMost(WAIT_TIMEOUT)
                    .until(() -> probe.since(0).stream()
                            .anyMatch(call -> call.server().equals("one")));
            long from = System.nanoTime();

            for (String id : nodes.ids()) {
                nodes.kill(id);
                changeInstances();
                awaitRegisteredAndInSync();
                nodes.start(id);
                awaitAllReady();
                awaitRegisteredAndInSync();
            }

            List<Instance> known = view.current().all();
            nodes.ids().forEach(nodes::kill);
            elapse(TTL.multipliedBy(3));
            assertThat(view.current().all()).as("served from memory").isEqualTo(known);
            nodes.ids().forEach(nodes::start);
            awaitAllReady();
            changeInstances();
            awaitRegisteredAndInSync();
            assertThat(registration.counters().reRegistrations())
                    .as("node failures do not expire a renewed lease")
                    .isZero();

            known = view.current().all();
            links.forEach(TcpProxy::cut);
            changeInstances();
            elapse(TTL.multipliedBy(3));
            assertThat(view.current().all()).as("served from memory").isEqualTo(known);
            links.forEach(TcpProxy::heal);
            awaitRegisteredAndInSync();
            assertThat(registration.counters().reRegistrations())
                    .as("it had been removed")
                    .isEqualTo(1);

            List<InetSocketAddress> addresses = nodes.addresses().stream()
                    .map(ClientResilienceClusterTest::address)
                    .toList();
            for (int i = 0; i < links.size(); i++) {
                links.get(i).retarget(addresses.get((i + 1) % addresses.size()));
            }
            changeInstances();
            awaitRegisteredAndInSync();

            assertThat(probe.failuresSince(from)).as("no call failed").isEmpty();
        }
    }

    /** Waits for all nodes, because starting a node can take longer than a call's deadline. */
    private void awaitAllReady() {
        try (ClusterObserver observer = new ClusterObserver(nodes)) {
            observer.awaitReady();
        }
    }

    /** Registers a new instance and deregisters the previous one, through the running nodes. */
    private void changeInstances() {
        changes++;
        outside.register(payment("passing-" + changes, "http://127.0.0.1:1")
                .withStatus(ReportedStatus.STARTING)
                .withLease(LeasePolicy.withoutTtl()));
        if (changes > 1) {
            outside.deregister(InstanceKey.of("payment", "passing-" + (changes - 1)));
        }
    }

    /** Waits until the client's instance is registered and its view matches the registry. */
    private void awaitRegisteredAndInSync() {
        await().atMost(WAIT_TIMEOUT).untilAsserted(() -> {
            assertThat(registration.state()).isInstanceOf(RegistrationState.Registered.class);
            assertThat(outside.discover(ServiceQuery.of("order")).instances())
                    .extracting(Instance::key)
                    .containsExactly(ME);
            assertThat(view.isConnected()).isTrue();
            assertThat(view.current().source()).isEqualTo(ServiceSnapshot.Source.REGISTRY);
            List<Instance> expected = outside.discover(
                            ServiceQuery.of("payment").withFilter(InstanceFilter.ALL))
                    .instances();
            assertThat(view.current().all())
                    .usingRecursiveFieldByFieldElementComparatorIgnoringFields("renewals", "leaseRemaining")
                    .isEqualTo(expected);
        });
    }

    private static InstanceSpec payment(String id, String uri) {
        return InstanceSpec.of("payment", id, uri);
    }

    private static InetSocketAddress address(String hostAndPort) {
        int colon = hostAndPort.lastIndexOf(':');
        return new InetSocketAddress(
                hostAndPort.substring(0, colon), Integer.parseInt(hostAndPort.substring(colon + 1)));
    }

    private static boolean canListenAt(String host) {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(host))) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    /** Waits for real time to pass, because the clocks of the node processes cannot be advanced. */
    private static void elapse(Duration time) {
        long endNanos = System.nanoTime() + time.toNanos();
        await().pollInterval(Duration.ofMillis(100))
                .atMost(time.plusSeconds(10))
                .until(() -> System.nanoTime() - endNanos >= 0);
    }
}
