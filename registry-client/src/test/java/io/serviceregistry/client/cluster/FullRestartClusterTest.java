package io.serviceregistry.client.cluster;

import static io.serviceregistry.client.cluster.ClusterObserver.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistrationOptions;
import io.serviceregistry.client.RegistrationState;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.WatchState;
import io.serviceregistry.testkit.NodeProcesses;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restarts all nodes under clients with default settings. */
class FullRestartClusterTest {
    private static final int CLIENTS = 12;

    private final List<RegistryClient> clients = new ArrayList<>();

    @AfterEach
    void closeClients() {
        clients.forEach(RegistryClient::close);
    }

    @Test
    void noLeaseExpiresAlthoughClientsWaitForANodeThatHangsWhileItStarts(@TempDir Path directory) {
        try (NodeProcesses nodes = NodeProcesses.started(3, directory)) {
            List<Registration> registrations = new ArrayList<>();
            List<InstanceWatch> watches = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                RegistryClient client =
                        RegistryClient.builder().addresses(nodes.addresses()).build();
                clients.add(client);
                registrations.add(client.keepRegistered(
                        InstanceSpec.of(InstanceKey.of("payments", "p" + i)),
                        RegistrationOptions.DEFAULT.keptOnClose()));
                watches.add(client.watch(WatchQuery.of("payments")));
            }
            List<Long> leases = registrations.stream()
                    .map(each -> each.awaitRegistered(WAIT_TIMEOUT).leaseId())
                    .toList();

            nodes.ids().forEach(nodes::kill);
            nodes.start("n1");
            await().atMost(WAIT_TIMEOUT).pollInterval(Duration.ofMillis(10)).until(() -> listens(nodes.address("n1")));
            nodes.process("n1").pause();
            assertThat(listens(nodes.member("n1").peer()))
                    .as("the client port opens late, because a balancer takes it for a running node")
                    .isTrue();
            await().atMost(WAIT_TIMEOUT)
                    .untilAsserted(() -> assertThat(registrations)
                            .allMatch(each -> each.state() instanceof RegistrationState.Unreachable));
            nodes.start("n2");
            nodes.start("n3");

            await().atMost(WAIT_TIMEOUT).untilAsserted(() -> {
                assertThat(registrations).allMatch(each -> each.state() instanceof RegistrationState.Registered);
                assertThat(watches).allMatch(each -> each.state() instanceof WatchState.Following);
            });
            try (ClusterObserver observer = new ClusterObserver(nodes)) {
                assertThat(observer.instances("n2", "payments"))
                        .allMatch(instance -> instance.lapses() == 0)
                        .extracting(Instance::leaseId)
                        .containsExactlyInAnyOrderElementsOf(leases);
            }
        }
    }

    private static boolean listens(String address) {
        URI uri = URI.create("//" + address);
        return NodeProcesses.accepts(uri.getHost(), uri.getPort());
    }
}
