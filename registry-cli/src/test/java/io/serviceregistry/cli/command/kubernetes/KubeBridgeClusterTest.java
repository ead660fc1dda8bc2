package io.serviceregistry.cli.command.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.kubernetes.FakeKubeApiServer;
import io.serviceregistry.cli.kubernetes.KubeFixtures;
import io.serviceregistry.cli.kubernetes.model.KubeMarks;
import io.serviceregistry.cli.testkit.RunningCommand;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceUpdate;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.node.boot.EmbeddedRegistry;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code registryctl kubernetes} between a real node and a fake API server. Each test has its own registry namespace. */
class KubeBridgeClusterTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final AtomicInteger NAMESPACES = new AtomicInteger();

    private static EmbeddedRegistry node;
    private static RegistryClient registry;

    private final String namespace = "bridge-" + NAMESPACES.incrementAndGet();
    private FakeKubeApiServer kube;

    @BeforeAll
    static void startNode() {
        node = EmbeddedRegistry.start();
        registry = RegistryClient.builder()
                .addresses(node.address())
                .callDeadline(TIMEOUT)
                .build();
    }

    @AfterAll
    static void stopNode() {
        registry.close();
        node.close();
    }

    @BeforeEach
    void startApiServer() throws IOException {
        kube = new FakeKubeApiServer();
        kube.put(KubeFixtures.service("web", KubeMarks.IMPORT, "true", KubeMarks.TAGS, "b,a"));
    }

    @AfterEach
    void stopApiServer() {
        kube.close();
    }

    @Test
    void followsTheLifeOfAPodAndLeavesForeignInstancesAlone() {
        register("web", "prod/shop/pod-9", "http://192.0.2.9");
        kube.put(KubeFixtures.slice("foreign", "web", List.of(KubeFixtures.pod(9, false, false))));
        try (RunningCommand bridge = bridge("--removal-delay=200ms")) {
            awaitLog(bridge, "In sync");
            awaitLog(bridge, "Skipped " + namespace + "/web/prod/shop/pod-9");
            Set<Long> leases = new HashSet<>();
            for (String step : List.of("DOWN", "UP", "DRAINING", "DOWN")) {
                kube.put(KubeFixtures.slice(
                        "web-a", "web", List.of(KubeFixtures.pod(1, !step.equals("DOWN"), step.equals("DRAINING")))));
                eventually(() -> assertThat(statuses("web")).containsExactly("pod-1 " + step, "pod-9 UP"));
                leases.add(instances("web").get(0).leaseId());
            }
            assertThat(leases).hasSize(1);

            var unused = registry.deregister(instances("web").get(0).key());
            eventually(() -> assertThat(statuses("web")).containsExactly("pod-1 DOWN", "pod-9 UP"));

            kube.delete("Service", "web");
            eventually(() -> assertThat(statuses("web")).containsExactly("pod-9 UP"));
        }
    }

    @Test
    void aMoveBetweenSlicesChangesNothing() {
        kube.put(KubeFixtures.slice("web-a", "web", KubeFixtures.readyPods(1)));
        try (RunningCommand bridge = bridge("--removal-delay=1h")) {
            eventually(() -> assertThat(statuses("web")).containsExactly("pod-1 UP"));
            long revision = instances("web").get(0).modifiedRevision();

            kube.put(KubeFixtures.slice("web-a", "web", List.of(KubeFixtures.pod(2, true, false))));
            eventually(() -> assertThat(statuses("web")).containsExactly("pod-1 UP", "pod-2 UP"));
            kube.put(KubeFixtures.slice(
                    "web-b", "web", List.of(KubeFixtures.pod(1, true, false), KubeFixtures.pod(3, true, false))));
            eventually(() -> assertThat(statuses("web")).hasSize(3));

            assertThat(instances("web").get(0).modifiedRevision()).isEqualTo(revision);
            assertThat(bridge.printed().err()).doesNotContain("Skipped");
        }
    }

    @Test
    void restartsErrorsMalformedObjectsAndLostDataRemoveNoInstance() throws Exception {
        kube.put(KubeFixtures.slice("web-a", "web", KubeFixtures.readyPods(7)));
        try (RunningCommand first = bridge("--ttl=1s")) {
            awaitLog(first, "In sync: 7 instances imported");
            kube.fail(
                    new FakeKubeApiServer.Fault(uri -> uri.contains("endpointslices"), 403, "{'message':'forbidden'}"));
            awaitLog(first, "Out of sync: cannot read EndpointSlices: the API server responded with 403: forbidden");
            eventually(() -> assertThat(statuses("kubernetes-bridge")).containsExactly("prod DOWN"));

            try (RunningCommand second = bridge("--health-port=0", "--health-bind=127.0.0.1")) {
                assertThat(first.awaitExit()).isEqualTo(6);
                awaitLog(second, "Out of sync");
                assertThat(get(second, "/readyz").statusCode()).isEqualTo(503);
                assertThat(get(second, "/healthz").statusCode()).isEqualTo(200);

                kube.put(KubeFixtures.slice("web-a", "web", List.of()).put("endpoints", "none"));
                kube.fail(null);
                awaitLog(second, "In sync");
                awaitLog(second, "Skipped EndpointSlice shop/web-a: endpoints");
                assertThat(get(second, "/readyz").statusCode()).isEqualTo(200);
                assertThat(instances("web")).hasSize(7);

                kube.put(KubeFixtures.slice("web-a", "web", KubeFixtures.readyPods(6)));
                eventually(() -> assertThat(instances("web")).hasSize(6));

                kube.changeUnobserved(() -> kube.delete("EndpointSlice", "web-a"));
                awaitLog(second, "Deferring the removal of 6 of 6 imported instances for 5m");
                assertThat(get(second, "/metrics").body())
                        .contains("registry_kubernetes_deferred_removals{direction=\"import\"} 6");
            }
        }
        assertThat(instances("web")).hasSize(6);

        try (RunningCommand third = bridge("--mass-deletion-delay=100ms")) {
            awaitLog(third, "In sync: 0 instances imported");
            assertThat(instances("web")).isEmpty();
        }
    }

    @Test
    void exportsIntoSlicesWithoutLoopsAndPurgesItsCopies() {
        kube.put(KubeFixtures.service("web", KubeMarks.IMPORT, "true", KubeMarks.EXPORT, "true"));
        kube.put(KubeFixtures.slice("web-a", "web", KubeFixtures.readyPods(1)));
        kube.put(KubeFixtures.service("pay-taken"));
        IntStream.range(0, 250).parallel().forEach(n -> register("web", "vm-" + n, "http://192.0.2." + n));
        register("web", "local", "http://127.0.0.1");
        Stream.of("pay", "pay-taken", "pay_bad").forEach(service -> register(service, "p1", "http://192.0.2.1:8080"));
        String[] export = {"--allow-cidr=0.0.0.0/0", "--create-services=pay*", "--create-in=shop"};

        try (RunningCommand bridge = bridge(export)) {
            awaitLog(bridge, "Created Service shop/pay");
            awaitLog(bridge, "Skipped Service shop/pay-taken: it already exists");
            awaitLog(bridge, "Skipped Service shop/pay_bad: not a valid name");
            awaitLog(bridge, "127.0.0.1 is a loopback");
            eventually(() -> assertThat(exported("pay")).hasSize(1));
            eventually(() -> assertThat(exported("web")).hasSize(250));
            assertThat(writes()).hasSize(5);

            var unused = registry.update(
                    InstanceUpdate.of(new InstanceKey(namespace, "web", "vm-7")).withStatus(ReportedStatus.DRAINING));
            eventually(() -> assertThat(exported("web"))
                    .filteredOn(each -> each.at("/conditions/terminating").asBoolean())
                    .hasSize(1));
            assertThat(writes()).hasSize(6);

            kube.delete("EndpointSlice", "web-registry-1");
            eventually(() -> assertThat(exported("web")).hasSize(250));

            var alsoUnused = registry.deregister(new InstanceKey(namespace, "pay", "p1"));
            eventually(() -> assertThat(exported("pay")).isEmpty());
            assertThat(writes()).hasSize(9); // two to restore the slice, because another one had room
            assertThat(kube.all("Service")).hasSize(3);
            eventually(() -> assertThat(instances("web")).hasSize(252));
        }

        RunningCommand purge = bridge(export[0], "--purge", "--output=json");
        assertThat(purge.awaitExit()).isZero();
        assertThat(purge.printed().out()).contains("{\"cluster\":\"prod\",\"instances\":1,\"endpoint_slices\":3}");
        assertThat(instances("web")).hasSize(251);
        assertThat(instances("kubernetes-bridge")).isEmpty();
        assertThat(kube.all("EndpointSlice")).hasSize(1);
    }

    @Test
    void anEmptiedRegistryDoesNotEmptyTheSlices() {
        kube.put(KubeFixtures.service("orders", KubeMarks.EXPORT, "true"));
        IntStream.range(0, 5).forEach(n -> register("orders", "o" + n, "http://192.0.2." + n));
        try (RunningCommand bridge = bridge("--allow-cidr=192.0.2.0/24")) {
            awaitLog(bridge, "In sync: 0 instances imported, 5 endpoints exported");
        }
        instances("orders").forEach(instance -> registry.deregister(instance.key()));

        try (RunningCommand bridge = bridge("--allow-cidr=192.0.2.0/24")) {
            awaitLog(bridge, "Deferring the removal of 5 of 5 exported endpoints");
            register("orders", "new", "http://192.0.2.100");
            eventually(() -> assertThat(exported("orders")).hasSize(6));
        }
    }

    @ParameterizedTest
    @CsvSource({"first, second, first", "'', '', uid-web"})
    void anotherClusterGetsTheNameOnlyByAnExplicitTakeOver(String firstUid, String secondUid, String ownerId)
            throws IOException {
        kube.setSystemUid(firstUid);
        kube.put(KubeFixtures.slice("web-a", "web", KubeFixtures.readyPods(1)));
        try (FakeKubeApiServer other = otherCluster(secondUid);
                RunningCommand first = bridge()) {
            eventually(() -> assertThat(statuses("kubernetes-bridge")).containsExactly("prod UP"));
            long lease = instances("kubernetes-bridge").get(0).leaseId();

            assertRejected(bridge(other), "--take-over=" + ownerId);
            assertRejected(bridge(other, "--take-over=unknown"), "--take-over=" + ownerId);
            assertThat(statuses("web")).containsExactly("pod-1 UP");
            assertThat(instances("kubernetes-bridge").get(0).leaseId()).isEqualTo(lease);

            try (RunningCommand second = bridge(other, "--take-over=" + ownerId)) {
                assertThat(first.awaitExit()).isEqualTo(6);
                awaitLog(second, "In sync");
                eventually(() -> assertThat(statuses("web")).containsExactly("pod-2 UP"));
            }
            assertRejected(bridge(), "belongs to another Kubernetes cluster");
        }
    }

    @Test
    void importsWithoutARecordedOwnerAreAdoptedOnlyByTheClusterThatRunsThem() throws IOException {
        kube.setSystemUid("first");
        kube.put(KubeFixtures.slice("web-a", "web", KubeFixtures.readyPods(1)));
        try (RunningCommand bridge = bridge()) {
            awaitLog(bridge, "In sync");
            eventually(() -> assertThat(instances("kubernetes-bridge")).hasSize(1));
        }
        register("kubernetes-bridge", "prod", "http://192.0.2.1"); // without metadata, as in release 897366aa
        List<Instance> imported = instances("web");

        try (FakeKubeApiServer other = otherCluster("second")) {
            assertRejected(bridge(other), "none of its imported pods runs here");
        }
        try (RunningCommand bridge = bridge()) {
            awaitLog(bridge, "In sync");
            eventually(() -> assertThat(
                            instances("kubernetes-bridge").get(0).spec().metadata())
                    .containsEntry("kubernetes.cluster-uid", "first"));
        }
        assertThat(instances("web")).isEqualTo(imported);
    }

    /** Returns a cluster that has a Service of the same name, with another pod. */
    private static FakeKubeApiServer otherCluster(String systemUid) throws IOException {
        FakeKubeApiServer other = new FakeKubeApiServer();
        other.setSystemUid(systemUid);
        ObjectNode service = KubeFixtures.service("web", KubeMarks.IMPORT, "true");
        service.withObject("/metadata").put("uid", "other-web");
        other.put(service);
        other.put(KubeFixtures.slice("web-a", "web", List.of(KubeFixtures.pod(2, true, false))));
        return other;
    }

    private static void assertRejected(RunningCommand bridge, String message) {
        try (bridge) {
            assertThat(bridge.awaitExit()).isEqualTo(6);
            assertThat(bridge.printed().err()).contains(message);
        }
    }

    private RunningCommand bridge(String... options) {
        return bridge(kube, options);
    }

    private RunningCommand bridge(FakeKubeApiServer server, String... options) {
        List<String> arguments = new ArrayList<>(List.of(
                "kubernetes",
                "--cluster=prod",
                "--address=" + node.address(),
                "--kube-api=" + server.url(),
                "--namespace=" + namespace,
                "--retry-delay=20ms",
                "--timeout=1m"));
        arguments.addAll(List.of(options));
        if (arguments.stream().noneMatch(argument -> argument.startsWith("--removal-delay"))) {
            arguments.add("--removal-delay=0s");
        }
        return new RunningCommand(new SystemCliClock(), arguments);
    }

    private void register(String service, String id, String uri) {
        var unused = registry.register(InstanceSpec.of(new InstanceKey(namespace, service, id))
                .withEndpoint("", uri)
                .withLease(LeasePolicy.withoutTtl()));
    }

    private List<Instance> instances(String service) {
        return registry.discover(ServiceQuery.of(service).inNamespace(namespace).withFilter(InstanceFilter.ALL))
                .instances();
    }

    private List<String> statuses(String service) {
        return instances(service).stream()
                .map(each -> each.key().instanceId().replace("prod/shop/", "") + ' ' + each.status())
                .toList();
    }

    private List<JsonNode> exported(String service) {
        List<JsonNode> endpoints = new ArrayList<>();
        kube.all("EndpointSlice").stream()
                .filter(slice -> slice.at("/metadata/name").asText().startsWith(service + "-registry-"))
                .forEach(slice -> slice.path("endpoints").forEach(endpoints::add));
        return endpoints;
    }

    private List<String> writes() {
        return kube.requests().stream()
                .filter(request -> !request.startsWith("GET"))
                .toList();
    }

    private static HttpResponse<String> get(RunningCommand bridge, String path)
            throws IOException, InterruptedException {
        Matcher url = Pattern.compile("Health endpoint at (\\S+)")
                .matcher(bridge.printed().err());
        assertThat(url.find()).isTrue();
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create(url.group(1) + path)).build(),
                        HttpResponse.BodyHandlers.ofString());
    }

    private static void awaitLog(RunningCommand bridge, String text) {
        eventually(() -> assertThat(bridge.printed().err()).contains(text));
    }

    private static void eventually(Runnable assertion) {
        await().pollInterval(Duration.ofMillis(20)).atMost(TIMEOUT).untilAsserted(assertion::run);
    }
}
