package io.serviceregistry.cli.gateways;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceUpdate;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.boot.Node;
import io.serviceregistry.node.config.NodeConfigLoader;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.node.testkit.RecordingFaultHandler;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Replaces ten instances one by one under load, while real gateways track them through templates and DNS. */
@LongForm
@EnabledOnOs(value = OS.LINUX, disabledReason = "each instance needs a loopback address of its own")
class RollingDeploymentClusterTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int INSTANCES = 10;

    private final int dnsPort = freePort();
    private final int servicePort = freePort();
    private final String registry = "127.0.0.1:" + freePort();
    private final Map<String, HttpServer> instances = new HashMap<>();

    @TempDir
    private Path folder;

    @Test
    void noRequestFails() throws Exception {
        for (String program : List.of("nginx", "haproxy", "caddy", "dig", "kdig")) {
            assumeTrue(!output("sh", "-c", "command -v " + program).isEmpty(), program + " is not installed");
        }
        Node node = startNode();
        try (RegistryClient client = RegistryClient.builder()
                        .addresses(registry)
                        .callDeadline(TIMEOUT)
                        .build();
                ExampleGateways gateways = new ExampleGateways(folder, dnsPort, servicePort)) {
            for (int i = 1; i <= INSTANCES; i++) {
                start(client, "127.0.1." + i);
            }
            gateways.start(registry);
            for (GatewayTraffic traffic : gateways.traffic().values()) {
                await().atMost(TIMEOUT)
                        .untilAsserted(() -> assertThatCode(traffic::request)
                                .as(gateways.logs())
                                .doesNotThrowAnyException());
                traffic.start();
            }

            for (int i = 1; i <= INSTANCES; i++) {
                replace(client, gateways, "127.0.1." + i, "127.0.2." + i);
                assertDigAndKdigSeeTheInstances();
            }

            assertThat(gateways.traffic()).as(gateways.logs()).hasSize(5).allSatisfy((name, traffic) -> {
                System.out.println(name + ": " + traffic.succeeded() + " answered, "
                        + traffic.failures().size() + " failed");
                assertThat(traffic.failures()).as(name).isEmpty();
            });
        } finally {
            instances.values().forEach(instance -> instance.stop(0));
            var unused = node.stop();
        }
    }

    /** Replaces an instance. The old one is drained first, so a gateway that calls the new one has seen both changes. */
    private void replace(RegistryClient client, ExampleGateways gateways, String old, String next) throws IOException {
        InstanceKey key = InstanceKey.of("payments", old);
        var unused = client.update(InstanceUpdate.of(key).withStatus(ReportedStatus.DRAINING));
        start(client, next);
        await().atMost(TIMEOUT).untilAsserted(() -> {
            assertThat(gateways.traffic())
                    .as(gateways.logs())
                    .allSatisfy((name, traffic) ->
                            assertThat(traffic.hasMoved(old, next)).as(name).isTrue());
            assertThat(gateways.haveReloaded()).isTrue();
        });
        Objects.requireNonNull(instances.remove(old)).stop(0);
        var unusedToo = client.deregister(key);
    }

    private void assertDigAndKdigSeeTheInstances() throws Exception {
        for (String program : List.of("dig", "kdig")) {
            assertThat(queryDns(program, "+edns", "Payments.service.consul", "A"))
                    .containsExactlyInAnyOrderElementsOf(instances.keySet());
            // The response exceeds 512 bytes, so the DNS clients retry over TCP.
            assertThat(queryDns(program, "+noedns", "_payments._tcp.service.consul", "SRV"))
                    .hasSize(INSTANCES)
                    .allMatch(line -> line.startsWith("1 100 " + servicePort + " 7f00"));
        }
    }

    private List<String> queryDns(String program, String edns, String name, String type) throws Exception {
        return output(
                program, "@127.0.0.1", "-p", Integer.toString(dnsPort), "+short", "+timeout=30", edns, name, type);
    }

    private static List<String> output(String... command) throws Exception {
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            return lines.lines().filter(line -> !line.isBlank()).toList();
        }
    }

    private void start(RegistryClient client, String host) throws IOException {
        HttpServer instance = HttpServer.create(new InetSocketAddress(host, servicePort), 0);
        instance.createContext("/", exchange -> {
            try (exchange) {
                exchange.getResponseHeaders().set("Connection", "close"); // with keep-alive, a delayed ACK costs 40 ms
                exchange.sendResponseHeaders(200, host.length());
                exchange.getResponseBody().write(host.getBytes(StandardCharsets.UTF_8));
            }
        });
        instance.start();
        instances.put(host, instance);
        var unused = client.register(InstanceSpec.of("payments", host, "http://" + host + ':' + servicePort)
                .withLease(LeasePolicy.withoutTtl()));
    }

    private Node startNode() throws Exception {
        String yaml = """
                cluster:
                  id: gateways
                  members: [{id: n1, grpc: "%s", peer: "127.0.0.1:%d", raft: "127.0.0.1:%d"}]
                node: {id: n1, data-dir: "%s"}
                dns: {enabled: true, port: %d}
                """.formatted(registry, freePort(), freePort(), folder.resolve("n1"), dnsPort);
        return Node.start(NodeConfigLoader.parse(yaml, Map.of()), new RecordingFaultHandler());
    }

    private static int freePort() {
        return FreePorts.find(1).get(0);
    }
}
