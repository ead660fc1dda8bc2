package io.serviceregistry.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.client.ClientTls;
import io.serviceregistry.client.FeatureLevelTooLowException;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.UnavailableException;
import io.serviceregistry.client.federation.RemoteLink;
import io.serviceregistry.node.boot.EmbeddedRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.loadbalancer.core.DiscoveryClientServiceInstanceListSupplier;
import org.springframework.mock.env.MockEnvironment;

/** Tests the discovery clients with remote clusters, failover and homes, through real nodes. */
class SpringFederationClusterTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final String WEST = "west";

    private static EmbeddedRegistry eastNode;
    private static EmbeddedRegistry westNode;
    private static RegistryClient east;
    private static RegistryClient west;

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(ServiceRegistryAutoConfiguration.class, DiscoveryAutoConfiguration.class))
            .withPropertyValues("serviceregistry.addresses=" + eastNode.address());

    @BeforeAll
    static void linkTwoClusters() {
        eastNode = EmbeddedRegistry.start();
        westNode = EmbeddedRegistry.start();
        east = RegistryClient.builder().addresses(eastNode.address()).build();
        west = RegistryClient.builder().addresses(westNode.address()).build();
        RemoteLink link = RemoteLink.of(WEST, List.of(westNode.address()))
                .withNamespaces(List.of("shop", "mirrored"))
                .withHomeNamespaces(List.of("spring", "mirrored"));
        await().atMost(TIMEOUT)
                .ignoreException(FeatureLevelTooLowException.class)
                .untilAsserted(() -> east.setRemote(link, false));
    }

    @AfterAll
    static void closeClusters() {
        east.close();
        west.close();
        eastNode.close();
        westNode.close();
    }

    @Test
    void discoversEachServiceInItsConfiguredCluster() {
        for (String service : List.of("general", "named", "scarce")) {
            register(east, "shop", service, "e-1");
            register(west, "shop", service, "w-1");
        }
        register(west, "shop", "scarce", "w-2");
        register(west, "shop", "local", "w-1");
        register(west, "shop", "remote", "w-1");
        String local = east.listRemotes().header().clusterId();
        application
                .withPropertyValues(
                        "serviceregistry.namespace=shop",
                        "serviceregistry.discovery.failover=true",
                        "serviceregistry.discovery.cluster= ",
                        "serviceregistry.discovery.services.named.cluster=west",
                        "serviceregistry.discovery.services.scarce.min-healthy=2",
                        "serviceregistry.discovery.services.local.failover=false")
                .run(context -> {
                    DiscoveryClient blocking = context.getBean(DiscoveryClient.class);
                    var environment = new MockEnvironment().withProperty("loadbalancer.client.name", "general");
                    var balanced = new DiscoveryClientServiceInstanceListSupplier(
                            context.getBean(ReactiveDiscoveryClient.class), environment);
                    await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
                        assertThat(clusters(balanced.get().blockFirst())).containsExactly(local);
                        assertThat(clusters(blocking.getInstances("named"))).containsExactly(WEST);
                        assertThat(clusters(blocking.getInstances("scarce"))).containsExactly(WEST, WEST);
                        assertThat(blocking.getInstances("local")).isEmpty();
                        assertThat(blocking.getServices()).contains("general", "remote");
                    });

                    context.getBean(RegistryClient.class).deregister(new InstanceKey("shop", "general", "e-1"));
                    await().atMost(TIMEOUT)
                            .untilAsserted(
                                    () -> assertThat(clusters(balanced.get().blockFirst()))
                                            .containsExactly(WEST));
                });
    }

    @Test
    void discoversInTheHomeOfTheNamespace() {
        register(west, "spring", "orders", "w-1");
        application
                .withPropertyValues("serviceregistry.namespace=spring")
                .run(context -> await().atMost(TIMEOUT)
                        .ignoreExceptions()
                        .untilAsserted(() -> assertThat(
                                        context.getBean(DiscoveryClient.class).getInstances("orders"))
                                .extracting(ServiceInstance::getHost)
                                .containsExactly("w-1")));
    }

    @Test
    void listsTheMirroredServicesWhileTheHomeIsUnreachable() {
        register(west, "mirrored", "orders", "w-1");
        try (RegistryClient client = RegistryClient.builder()
                .addresses(eastNode.address())
                .clusterTls(WEST, ClientTls.trustingJvmRoots()) // the home accepts only plaintext
                .callDeadline(Duration.ofSeconds(1))
                .build()) {
            var cache = cacheWithFailover(client);
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(cache.names()).containsExactly("orders"));

            var before = client.stats().calls().get("ListServices");
            assertThat(cache.names()).containsExactly("orders");
            assertThat(client.stats().calls().get("ListServices"))
                    .as("calls that the home would serve")
                    .isEqualTo(before);
        }
    }

    @Test
    void listingWaitsForOnlyOneCallIfTheRegistryDoesNotRespond() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                RegistryClient client = RegistryClient.builder()
                        .addresses("localhost:" + silent.getLocalPort())
                        .learnMembers(false)
                        .callDeadline(Duration.ofMillis(200))
                        .build()) {
            assertThatThrownBy(cacheWithFailover(client)::names).isInstanceOf(UnavailableException.class);
            assertThat(client.stats().calls().get("ListServices").attempts()).isZero();
        }
    }

    private static DiscoveryViewCache cacheWithFailover(RegistryClient client) {
        var source = new MapConfigurationPropertySource(
                Map.of("r.namespace", "mirrored", "r.discovery.failover", true, "r.discovery.lookup-timeout", TIMEOUT));
        return new DiscoveryViewCache(client, new Binder(source).bindOrCreate("r", ServiceRegistryProperties.class));
    }

    private static List<String> clusters(List<ServiceInstance> instances) {
        return instances.stream()
                .map(instance -> instance.getMetadata().get("serviceregistry.cluster"))
                .toList();
    }

    private static void register(RegistryClient cluster, String namespace, String service, String id) {
        cluster.register(InstanceSpec.of(new InstanceKey(namespace, service, id))
                .withEndpoint("", "http://" + id + ":80")
                .withLease(LeasePolicy.withoutTtl()));
    }
}
