package io.serviceregistry.cli.command.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.cli.kubernetes.FakeKubeApiServer;
import io.serviceregistry.cli.testkit.RunningCommand;
import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceQuery;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.Nullable;

/** A fake API server and a registry namespace for one test, and the means to run bridges between them. */
final class KubeBridgeFixture implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final AtomicInteger NAMESPACES = new AtomicInteger();

    final String namespace = "bridge-" + NAMESPACES.incrementAndGet();
    final FakeKubeApiServer kube;
    final RegistryClient registry;
    private final String address;
    private volatile Duration skipped = Duration.ZERO;

    /** The system's clock, ahead by the time that the test has skipped. */
    private final CliClock clock = new CliClock() {
        private final CliClock system = new SystemCliClock();

        @Override
        public long monotonicNanos() {
            return system.monotonicNanos() + skipped.toNanos();
        }

        @Override
        public Instant now() {
            return system.now();
        }

        @Override
        public void sleep(Duration duration) throws InterruptedException {
            system.sleep(duration);
        }
    };

    KubeBridgeFixture(String address) throws IOException {
        this.kube = new FakeKubeApiServer();
        this.registry = RegistryClient.builder()
                .addresses(address)
                .callDeadline(TIMEOUT)
                .build();
        this.address = address;
    }

    @Override
    public void close() {
        registry.close();
        kube.close();
    }

    RunningCommand bridge(String... options) {
        return bridge(kube, options);
    }

    RunningCommand bridge(@Nullable FakeKubeApiServer server, String... options) {
        List<String> arguments = new ArrayList<>(List.of(
                "kubernetes",
                "--cluster=prod",
                "--address=" + address,
                "--namespace=" + namespace,
                "--retry-delay=20ms"));
        if (server != null) {
            arguments.add("--kube-api=" + server.url());
        }
        arguments.addAll(List.of(options));
        if (arguments.stream().noneMatch(argument -> argument.startsWith("--removal-delay"))) {
            arguments.add("--removal-delay=0s");
        }
        if (arguments.stream().noneMatch(argument -> argument.startsWith("--timeout"))) {
            arguments.add("--timeout=1m");
        }
        return new RunningCommand(clock, arguments);
    }

    /** Advances the clock of the bridges. */
    synchronized void skip(Duration time) {
        skipped = skipped.plus(time);
    }

    void register(String service, String id, String uri) {
        var unused = registry.register(InstanceSpec.of(new InstanceKey(namespace, service, id))
                .withEndpoint("", uri)
                .withLease(LeasePolicy.withoutTtl()));
    }

    List<Instance> instances(String service) {
        return registry.discover(ServiceQuery.of(service).inNamespace(namespace).withFilter(InstanceFilter.ALL))
                .instances();
    }

    List<String> statuses(String service) {
        return instances(service).stream()
                .map(each -> each.key().instanceId().replace("prod/shop/", "") + ' ' + each.status())
                .toList();
    }

    List<JsonNode> exported(String service) {
        List<JsonNode> endpoints = new ArrayList<>();
        kube.all("EndpointSlice").stream()
                .filter(slice -> slice.at("/metadata/name").asText().startsWith(service + "-registry-"))
                .forEach(slice -> slice.path("endpoints").forEach(endpoints::add));
        return endpoints;
    }

    List<String> writes() {
        return kube.requests().stream()
                .filter(request -> !request.startsWith("GET"))
                .toList();
    }

    static HttpResponse<String> get(RunningCommand bridge, String path) throws IOException, InterruptedException {
        Matcher url = Pattern.compile("Health endpoint at (\\S+)")
                .matcher(bridge.printed().err());
        assertThat(url.find()).isTrue();
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create(url.group(1) + path)).build(),
                        HttpResponse.BodyHandlers.ofString());
    }

    static void awaitLog(RunningCommand bridge, String text) {
        eventually(() -> assertThat(bridge.printed().err()).contains(text));
    }

    static void eventually(ThrowingRunnable assertion) {
        await().pollInterval(Duration.ofMillis(20)).atMost(TIMEOUT).untilAsserted(assertion);
    }
}
