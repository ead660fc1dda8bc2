package io.serviceregistry.client.cluster;

import static io.serviceregistry.client.cluster.ClusterObserver.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistrationOptions;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.node.boot.FreePorts;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.NodeProcesses;
import io.serviceregistry.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests clients that reach three real nodes only through the example configuration of HAProxy. */
@LongForm
class HungNodeBehindProxyClusterTest {

    private final List<Integer> ports = FreePorts.find(2);
    private final List<RegistryClient> clients = new ArrayList<>();

    @TempDir
    private Path directory;

    @Test
    void noLeaseExpiresWhileAFollowerHangs() throws IOException {
        try (NodeProcesses nodes = NodeProcesses.planned(3, directory, NodeEnvironment.LOOPBACK)
                        .withHttp(3)
                        .startAndAwait();
                ClusterObserver observer = new ClusterObserver(nodes);
                ServerProcess proxy = startProxy(nodes)) {
            List<Registration> registrations =
                    IntStream.range(0, 20).mapToObj(this::register).toList();
            awaitRenewals(registrations, 2);
            String follower = observer.leader().orElseThrow().equals("n1") ? "n2" : "n1";

            nodes.process(follower).pause();
            awaitRenewals(registrations, 7);

            proxy.requireAlive();
            assertThat(registrations)
                    .extracting(Registration::counters)
                    .allMatch(counters -> counters.recoveries() == 0 && counters.reRegistrations() == 0);
        } finally {
            clients.forEach(RegistryClient::close);
        }
    }

    private Registration register(int number) {
        RegistryClient client = RegistryClient.builder()
                .addresses("127.0.0.1:" + ports.get(0))
                .learnMembers(false)
                .build();
        clients.add(client);
        return client.keepRegistered(
                InstanceSpec.of("proxied", "i" + number, "http://h:1"), RegistrationOptions.DEFAULT.keptOnClose());
    }

    private static void awaitRenewals(List<Registration> registrations, int count) {
        await().atMost(WAIT_TIMEOUT.plusSeconds(5L * count))
                .untilAsserted(() -> assertThat(registrations)
                        .allMatch(registration -> registration.counters().renewals() >= count));
    }

    private ServerProcess startProxy(NodeProcesses nodes) throws IOException {
        String text = Files.readString(Path.of("../cluster-config/proxies/haproxy.cfg"))
                .replace("bind :7400", "bind 127.0.0.1:" + ports.get(0))
                .replace("bind :7500", "bind 127.0.0.1:" + ports.get(1));
        for (int n = 1; n <= 3; n++) {
            String http = nodes.httpAddresses().get(n - 1);
            text = text.replace("127.0.0.1:740" + n, nodes.address("n" + n))
                    .replace("127.0.0.1:750" + n, http)
                    .replace("port 750" + n, "port " + http.replaceAll(".*:", ""));
        }
        Path file = Files.writeString(directory.resolve("haproxy.cfg"), text);
        return ServerProcess.start(
                "haproxy",
                List.of("haproxy", "-db", "-f", file.toString()),
                directory,
                directory.resolve("haproxy.log"));
    }
}
