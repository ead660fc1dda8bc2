package io.serviceregistry.client.cluster;

import static io.serviceregistry.client.cluster.ClusterObserver.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistrationOptions;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.NodeProcesses;
import io.serviceregistry.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests clients that reach three real nodes only through the example configurations of HAProxy or nginx, or a TCP load balancer. */
@LongForm
class HungNodeBehindProxyClusterTest {

    /** The gRPC ports of the three proxies, followed by the HTTP ports of HAProxy and nginx. */
    private final List<Integer> ports = FreePorts.find(5);

    private final List<RegistryClient> clients = new ArrayList<>();

    @TempDir
    private Path directory;

    @Test
    void noLeaseExpiresWhileAFollowerHangs() throws IOException {
        try (NodeProcesses nodes = NodeProcesses.planned(3, directory, NodeEnvironment.LOOPBACK)
                        .withHttp(3)
                        .startAndAwait();
                ClusterObserver observer = new ClusterObserver(nodes);
                ServerProcess haproxy = startHaproxy(nodes);
                ServerProcess nginx = startNginx(nodes)) {
            List<Registration> registrations =
                    IntStream.range(0, 30).mapToObj(this::register).toList();
            awaitRenewals(registrations, 2);
            String follower = observer.awaitLeader().equals("n1") ? "n2" : "n1";

            nodes.process(follower).pause();
            awaitRenewals(registrations, 7);

            haproxy.requireAlive();
            nginx.requireAlive();
            assertThat(registrations)
                    .extracting(Registration::counters)
                    .allMatch(counters -> counters.recoveries() == 0 && counters.reRegistrations() == 0);
        } finally {
            clients.forEach(RegistryClient::close);
        }
    }

    private Registration register(int number) {
        RegistryClient client = RegistryClient.builder()
                .addresses("127.0.0.1:" + ports.get(number % 3))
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

    /** Adds a TCP load balancer to the example. Like a Kubernetes Service, it checks readiness and keeps open connections. */
    private ServerProcess startHaproxy(NodeProcesses nodes) throws IOException {
        String text = example("haproxy.cfg") + """
                defaults
                    mode tcp
                    timeout connect 2s
                    timeout client 1h
                    timeout server 1h
                listen tcp
                    bind 127.0.0.1:%d
                    balance roundrobin
                    option httpchk GET /readyz
                    default-server check inter 2s fall 2 rise 1
                    server n1 127.0.0.1:7401 port 7501
                    server n2 127.0.0.1:7402 port 7502
                    server n3 127.0.0.1:7403 port 7503
                """.formatted(ports.get(2));
        text = text.replace("}:7400", "}:" + ports.get(0)).replace("}:7500", "}:" + ports.get(3));
        return start("haproxy", withNodes(text, nodes), "-db", "-f");
    }

    private ServerProcess startNginx(NodeProcesses nodes) throws IOException {
        String text = example("nginx.conf")
                .replace("listen 127.0.0.1:7400", "listen 127.0.0.1:" + ports.get(1))
                .replace("listen 127.0.0.1:7500", "listen 127.0.0.1:" + ports.get(4));
        String temporary = Stream.of("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
                .map(kind -> kind + "_temp_path " + directory.resolve(kind) + ";\n")
                .collect(Collectors.joining());
        String whole = "daemon off; master_process off; pid %s; events {} http { access_log off;%n%s%s}"
                .formatted(directory.resolve("nginx.pid"), temporary, withNodes(text, nodes));
        return start("nginx", whole, "-e", "stderr", "-c");
    }

    private ServerProcess start(String program, String config, String... options) throws IOException {
        List<String> command = new ArrayList<>(List.of(program));
        command.addAll(List.of(options));
        command.add(
                Files.writeString(directory.resolve(program + ".conf"), config).toString());
        return ServerProcess.start(program, command, directory, directory.resolve(program + ".log"));
    }

    private static String example(String name) throws IOException {
        return Files.readString(Path.of("../cluster-config/proxies", name));
    }

    private static String withNodes(String config, NodeProcesses nodes) {
        String text = config;
        for (int n = 1; n <= 3; n++) {
            String http = nodes.httpAddresses().get(n - 1);
            text = text.replace("127.0.0.1:740" + n, nodes.address("n" + n))
                    .replace("127.0.0.1:750" + n, http)
                    .replace("port 750" + n, "port " + http.replaceAll(".*:", ""));
        }
        return text;
    }
}
