package io.serviceregistry.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.serviceregistry.cli.command.RegistryCtl;
import io.serviceregistry.cli.command.common.ProcessContext;
import io.serviceregistry.cli.testkit.ManualClock;
import io.serviceregistry.cli.testkit.RecordingTerminal;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.node.protocol.http.StandardEventSource;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.NodeProcesses;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the nodes, the client, registryctl and the web UI work with IPv6 addresses only. */
@LongForm
class Ipv6ClusterTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final LeasePolicy LONG_LEASE = LeasePolicy.ofTtl(Duration.ofHours(1));
    private static final String UI_WATCH_PATH = "/v1/watch?namespace=default&filter=all&read.consistency=local";
    private static final Pattern HTTP_ADDRESS = Pattern.compile("\"http_address\": ?\"([^\"]+)\"");

    private final HttpClient browser = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NORMAL)
            .build();

    @TempDir
    Path directory = Path.of("");

    @Test
    void servesTheClientTheCliAndTheWebUiOverIpv6Only() throws Exception {
        assumeThat(hasIpv6()).as("this machine has a loopback address of IPv6").isTrue();
        try (NodeProcesses nodes = NodeProcesses.planned(3, directory, NodeEnvironment.IPV6_LOOPBACK)
                        .withHttp(2)
                        .startAndAwait();
                RegistryClient client = RegistryClient.builder()
                        .addresses(nodes.addresses())
                        .callDeadline(TIMEOUT) // the nodes listen before a leader is elected
                        .build()) {
            client.register(
                    InstanceSpec.of("payments", "p1", "http://[::1]:8001").withLease(LONG_LEASE));
            for (String node : nodes.addresses()) { // verifies that followers can reach the leader
                assertThat(registryctl(node, "discover", "payments", "--timeout=120s"))
                        .contains("p1", "http://[::1]:8001");
            }
            assertThat(registryctl(nodes.addresses().get(0), "members", "list")).contains(nodes.addresses());

            String home = "http://" + nodes.httpAddresses().get(0);
            assertThat(get(home + "/").uri()).hasToString(home + "/ui/");
            assertThat(linksToMembers(home))
                    .hasSize(2)
                    .allSatisfy(link -> assertThat(get(link).body()).contains("app.js"));
            try (StandardEventSource events = new StandardEventSource(home + UI_WATCH_PATH)) {
                assertThat(events.next("snapshot").data()).contains("http://[::1]:8001");
                client.register(InstanceSpec.of("payments", "p2", "http://[::1]:8002"));
                assertThat(events.next("changes").data()).contains("http://[::1]:8002");
            }
        }
    }

    /** Returns the links to the members' web UIs, built in the same way as in the web UI. */
    private List<String> linksToMembers(String home) throws Exception {
        return HTTP_ADDRESS
                .matcher(get(home + "/v1/members").body())
                .results()
                .map(address -> "http://" + address.group(1) + "/ui/")
                .toList();
    }

    private HttpResponse<String> get(String uri) throws Exception {
        HttpResponse<String> response = browser.send(
                HttpRequest.newBuilder(URI.create(uri)).timeout(TIMEOUT).build(), BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response;
    }

    private String registryctl(String node, String... command) {
        RecordingTerminal terminal = new RecordingTerminal();
        ProcessContext context = new ProcessContext(
                Map.of("REGISTRY_ADDRESSES", node),
                null,
                "registryctl",
                directory,
                terminal.terminal(),
                new ManualClock());
        int exitCode = RegistryCtl.commandLine(context).execute(command);
        assertThat(exitCode).as(terminal.err()).isZero();
        return terminal.out();
    }

    private static boolean hasIpv6() {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName("::1"))) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
