package io.serviceregistry.client.cluster;

import static io.serviceregistry.client.cluster.ClusterObserver.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.WatchListener;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.NodeProcesses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the connections and messages that clients with default settings cost real nodes. */
@LongForm
class ClientLoadClusterTest {
    private static final String CONNECTIONS = "registry_port_connections{port=\"clients\"}";
    private static final String WATCH_RESPONSES = "registry_watch_responses_total";

    @TempDir
    private Path directory;

    private NodeProcesses nodes;
    private final List<RegistryClient> clients = new ArrayList<>();
    private final List<Registration> registrations = new ArrayList<>();
    private final List<InstanceWatch> watches = new ArrayList<>();

    @AfterEach
    void stop() {
        clients.forEach(RegistryClient::close);
        nodes.close();
    }

    @Test
    void anIdleClientHasOneConnectionAndGetsAtMostOneBookmarkMessageForAllWatches() {
        startNodes(1);
        startClient();
        awaitBookmarks("first");
        double before = sum(WATCH_RESPONSES);
        long startNanos = System.nanoTime();

        awaitBookmarks("second");

        long intervals = Duration.ofNanos(System.nanoTime() - startNanos).toSeconds() / 5 + 1;
        // There is no such message if a renewal response carries the bookmarks.
        assertThat(sum(WATCH_RESPONSES) - before).isLessThanOrEqualTo((double) intervals);
        assertThat(clients.get(0).stats().streams().reconnects()).isZero();
        await().atMost(WAIT_TIMEOUT).untilAsserted(this::assertOneConnectionPerClient);
    }

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void clientsReturnToARestartedNodeAndToOneConnection() {
        startNodes(3);
        for (int i = 0; i < 45; i++) {
            startClient();
        }
        nodes.kill("n1");
        awaitBookmarks("without-n1");
        nodes.start("n1");
        awaitReady();

        await().atMost(Duration.ofMinutes(5))
                .pollInterval(Duration.ofSeconds(2))
                .untilAsserted(() -> {
                    // A third of the clients return. NodeRebalancerTest checks the share, which needs many more of
                    // them.
                    assertThat(metric(nodes.member("n1").http(), "registry_watch_streams"))
                            .isGreaterThanOrEqualTo(9);
                    assertOneConnectionPerClient();
                });
        awaitBookmarks("with-n1");
        assertThat(registrations)
                .allSatisfy(registration ->
                        assertThat(registration.counters().reRegistrations()).isZero());
    }

    private void startNodes(int count) {
        nodes = NodeProcesses.planned(count, directory, NodeEnvironment.LOOPBACK)
                .withHttp(count);
        nodes.startAndAwait();
        awaitReady();
    }

    private void awaitReady() {
        try (ClusterObserver observer = new ClusterObserver(nodes)) {
            observer.awaitReady();
        }
    }

    private void startClient() {
        RegistryClient client =
                RegistryClient.builder().addresses(nodes.addresses()).build();
        clients.add(client);
        Registration registration =
                client.keepRegistered(InstanceSpec.of(InstanceKey.of("client", "c" + clients.size())));
        registrations.add(registration);
        Stream.of("a", "b", "c")
                .forEach(service -> watches.add(client.watch(WatchQuery.of(service), new WatchListener() {})));
        registration.awaitRegistered(WAIT_TIMEOUT);
        watches.forEach(watch -> watch.awaitSynced(WAIT_TIMEOUT));
    }

    /** Changes a service that is not watched, and waits until bookmarks have brought all watches to its revision. */
    private void awaitBookmarks(String instance) {
        long revision = clients.get(0)
                .keepRegistered(InstanceSpec.of(InstanceKey.of("unwatched", instance)))
                .awaitRegistered(WAIT_TIMEOUT)
                .revision();
        await().atMost(WAIT_TIMEOUT)
                .untilAsserted(() -> assertThat(watches).allSatisfy(watch -> {
                    assertThat(watch.current().revision()).isGreaterThanOrEqualTo(revision);
                    assertThat(watch.age())
                            .hasValueSatisfying(age -> assertThat(age).isLessThan(Duration.ofSeconds(10)));
                }));
    }

    private void assertOneConnectionPerClient() {
        assertThat(sum(CONNECTIONS) - nodes.ids().size())
                .as("without those that read the metrics")
                .isEqualTo(clients.size());
    }

    private double sum(String name) {
        return nodes.httpAddresses().stream()
                .mapToDouble(address -> metric(address, name))
                .sum();
    }

    private static double metric(String httpAddress, String name) {
        return new ProtocolClient(httpAddress, 0)
                .getText("/metrics")
                .lines()
                .filter(line -> line.startsWith(name + ' '))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElseThrow();
    }
}
