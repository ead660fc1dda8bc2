package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Futures;
import com.sun.net.httpserver.HttpServer;
import io.serviceregistry.node.metrics.MetricSamples;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.node.testkit.NodeProcessSteps;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.Probe;
import io.serviceregistry.proto.v1.ProbeKind;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegisterResponse;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.NodeProcesses;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node process shares its probe slots fairly. A low open file limit makes 500 hung instances enough to fill them. */
@EnabledOnOs(OS.LINUX)
@LongForm
class ProbeSlotsClusterTest {
    private static final int HUNG = 500;
    private static final String PROBES = "registry_check_probes_total";
    private static final NodeEnvironment FEW_FILES = new NodeEnvironment() {
        @Override
        public String host(String nodeId) {
            return "127.0.0.1";
        }

        @Override
        public List<String> command(String nodeId, List<String> command) {
            return Stream.concat(Stream.of("/bin/sh", "-c", "ulimit -n 1024 && exec \"$@\"", "sh"), command.stream())
                    .toList();
        }
    };

    private final HttpClient client = HttpClient.newHttpClient();
    private final AtomicBoolean cartHangs = new AtomicBoolean();

    @Test
    void hungInstancesDelayNoOtherServiceAndAreReportedAsLate(@TempDir Path directory) throws Exception {
        HttpServer gone = server(() -> false); // responds only after it is started
        HttpServer cart = server(cartHangs::get);
        cart.start();
        try (NodeProcesses nodes = NodeProcesses.planned(1, directory, FEW_FILES)
                .withHttp(1)
                .withSettings(id -> "checks: {allow: loopback}\n")
                .startAndAwait()) {
            NodeProcessSteps.awaitVoters(nodes);
            eventually(() -> register(nodes, "cart", 1, cart, 1_000));
            awaitPassing(nodes, 1);
            register(nodes, "gone", HUNG, gone, 3_000);
            eventually(() -> assertThat(metrics(nodes).sum("registry_check_probes_queued"))
                    .isGreaterThan(HUNG / 2.0));
            assertThat(metrics(nodes).sum("registry_check_probe_limit")).isEqualTo(128);

            cartHangs.set(true);
            awaitPassing(nodes, 0);
            cartHangs.set(false);
            double before = metrics(nodes).sum(PROBES);
            awaitPassing(nodes, 1);
            assertThat(metrics(nodes).sum(PROBES) - before)
                    .as("probes that started before cart recovered")
                    .isLessThan(HUNG * 0.75);

            eventually(() -> {
                assertThat(metrics(nodes).sum("registry_check_probes_late_total"))
                        .isPositive();
                assertThat(nodes.log("n1")).contains("Health checks run late");
            });
            gone.start();
            awaitPassing(nodes, HUNG + 1);
            eventually(() -> assertThat(metrics(nodes).sum("registry_check_probes_queued"))
                    .isZero());
        } finally {
            gone.stop(0);
            cart.stop(0);
        }
    }

    private static HttpServer server(BooleanSupplier hangs) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), HUNG);
        server.createContext("/", exchange -> {
            if (!hangs.getAsBoolean()) {
                exchange.sendResponseHeaders(204, -1);
                exchange.close();
            }
        });
        return server;
    }

    private static void register(
            NodeProcesses nodes, String service, int count, HttpServer target, int intervalMillis) {
        InstanceSpec.Builder spec = InstanceSpec.newBuilder();
        spec.getLeaseBuilder().setTtlMillis(Duration.ofHours(1).toMillis());
        spec.addEndpointsBuilder()
                .setUri("http://127.0.0.1:" + target.getAddress().getPort());
        spec.addChecksBuilder()
                .setName("http")
                .setProbe(Probe.newBuilder()
                        .setKind(ProbeKind.PROBE_KIND_HTTP)
                        .setIntervalMillis(intervalMillis)
                        .setTimeoutMillis(2_000)
                        .setFailures(1));
        NodeProcessSteps.call(nodes.address("n1"), channel -> {
            var stub = RegistrationServiceGrpc.newFutureStub(channel);
            List<Future<RegisterResponse>> responses = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                spec.getKeyBuilder().setService(service).setInstanceId("i" + i);
                responses.add(stub.register(
                        RegisterRequest.newBuilder().setInstance(spec).build()));
            }
            return responses.stream().map(Futures::getUnchecked).toList();
        });
    }

    private void awaitPassing(NodeProcesses nodes, int checks) {
        eventually(() -> assertThat(metrics(nodes).sum("registry_checks", "status", "passing"))
                .isEqualTo(checks));
    }

    private MetricSamples metrics(NodeProcesses nodes) throws IOException, InterruptedException {
        URI uri = URI.create("http://" + nodes.member("n1").http() + "/metrics");
        return MetricSamples.parse(
                client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                        .body());
    }

    /** Retries an assertion until it passes, also while the feature level is too low for probes. */
    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(NodeProcessSteps.TIMEOUT)
                .pollInterval(Duration.ofMillis(250))
                .ignoreExceptions()
                .untilAsserted(assertion);
    }
}
