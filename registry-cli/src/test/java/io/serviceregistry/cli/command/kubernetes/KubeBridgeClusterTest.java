package io.serviceregistry.cli.command.kubernetes;

import static io.serviceregistry.cli.command.kubernetes.KubeBridgeFixture.awaitLog;
import static io.serviceregistry.cli.command.kubernetes.KubeBridgeFixture.eventually;
import static io.serviceregistry.cli.command.kubernetes.KubeBridgeFixture.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.kubernetes.FakeKubeApiServer;
import io.serviceregistry.cli.kubernetes.KubeFixtures;
import io.serviceregistry.cli.kubernetes.model.KubeMarks;
import io.serviceregistry.cli.testkit.RunningCommand;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceUpdate;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.internal.sync.Reconciler;
import io.serviceregistry.node.boot.EmbeddedRegistry;
import io.serviceregistry.node.testkit.LongForm;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code registryctl kubernetes} between a real node and a fake API server. Each test has its own registry namespace. */
class KubeBridgeClusterTest {
    private static EmbeddedRegistry node;

    private KubeBridgeFixture fixture;
    private FakeKubeApiServer kube;

    @BeforeAll
    static void startNode() {
        node = EmbeddedRegistry.start();
    }

    @AfterAll
    static void stopNode() {
        node.close();
    }

    @BeforeEach
    void startApiServer() throws IOException {
        fixture = new KubeBridgeFixture(node.address());
        kube = fixture.kube;
        kube.put(KubeFixtures.service("web", KubeMarks.IMPORT, "true", KubeMarks.TAGS, "b,a"));
    }

    @AfterEach
    void stopApiServer() {
        fixture.close();
    }

    @Test
    void followsTheLifeOfAPodAndLeavesForeignInstancesAlone() {
        fixture.register("web", "prod/shop/pod-9", "http://192.0.2.9");
        kube.put(KubeFixtures.slice("foreign", "web", List.of(KubeFixtures.pod(9, false, false))));
        try (RunningCommand bridge = fixture.bridge("--removal-delay=200ms")) {
            awaitLog(bridge, "In sync");
            awaitLog(bridge, "Skipped " + fixture.namespace + "/web/prod/shop/pod-9");
            Set<Long> leases = new HashSet<>();
            for (String step : List.of("DOWN", "UP", "DRAINING", "DOWN")) {
                kube.put(KubeFixtures.slice(
                        "web-a", "web", List.of(KubeFixtures.pod(1, !step.equals("DOWN"), step.equals("DRAINING")))));
                eventually(() -> assertThat(fixture.statuses("web")).containsExactly("pod-1 " + step, "pod-9 UP"));
                leases.add(fixture.instances("web").get(0).leaseId());
            }
            assertThat(leases).hasSize(1);

            var unused =
                    fixture.registry.deregister(fixture.instances("web").get(0).key());
            eventually(() -> assertThat(fixture.statuses("web")).containsExactly("pod-1 DOWN", "pod-9 UP"));

            kube.delete("Service", "web");
            eventually(() -> assertThat(fixture.statuses("web")).containsExactly("pod-9 UP"));
        }
    }

    @Test
    void keepsFollowingAPodWhoseMetadataAnOperatorHasReplaced() {
        kube.put(KubeFixtures.slice("web-a", "web", List.of(KubeFixtures.pod(1, true, false))));
        try (RunningCommand bridge = fixture.bridge("--removal-delay=200ms")) {
            awaitLog(bridge, "In sync");
            Instance pod = fixture.instances("web").get(0);

            var unused = fixture.registry.update(
                    InstanceUpdate.of(pod.key(), pod.leaseId()).withMetadata(Map.of("note", "slow")));

            eventually(() -> assertThat(fixture.instances("web").get(0).spec().metadata())
                    .isEqualTo(pod.spec().metadata()));
            kube.delete("Service", "web");
            eventually(() -> assertThat(fixture.statuses("web")).isEmpty());
        }
    }

    @Test
    void aRegistryServiceTakesItsPodsFromOneNamespace() {
        deployWeb("shop", "2026-01-01T00:00:00Z", 1);
        deployWeb("dev", "2026-02-01T00:00:00Z", 1);
        try (RunningCommand bridge = fixture.bridge()) {
            awaitLog(bridge, "In sync");
            awaitLog(
                    bridge,
                    "Skipped Service dev/web: the registry service web belongs to the Kubernetes namespace shop");
            assertThat(fixture.statuses("web")).containsExactly("pod-1 UP");
        }
        deployWeb("shop", "2026-03-01T00:00:00Z", 1);
        try (RunningCommand bridge = fixture.bridge()) {
            awaitLog(bridge, "In sync");
            assertThat(fixture.statuses("web")).as("after it was recreated").containsExactly("pod-1 UP");

            kube.delete("Service", "web");
            eventually(() -> assertThat(fixture.statuses("web")).containsExactly("prod/dev/pod-1 UP"));
        }
    }

    @Test
    void mergedPodsLeaveAtOnceIfTheirServiceNoLongerAsksForIt() {
        deployWeb("shop", "2026-01-01T00:00:00Z", 1);
        deployWeb("dev", "2026-02-01T00:00:00Z", 7, KubeMarks.MERGE, "true");
        try (RunningCommand bridge = fixture.bridge()) {
            eventually(() -> assertThat(fixture.instances("web")).hasSize(8));
            assertThat(bridge.printed().err()).doesNotContain("Skipped");
        }
        deployWeb("dev", "2026-02-01T00:00:00Z", 7, KubeMarks.NAME, "web");
        try (RunningCommand bridge = fixture.bridge()) {
            awaitLog(bridge, "In sync");
            assertThat(fixture.statuses("web")).containsExactly("pod-1 UP");
        }
    }

    @Test
    void aRestartKeepsTheOwnerAlthoughAnOlderServiceHasJoinedIt() {
        deployWeb("shop", "2026-02-01T00:00:00Z", 1);
        try (RunningCommand bridge = fixture.bridge()) {
            awaitLog(bridge, "In sync");
            deployWeb("dev", "2026-01-01T00:00:00Z", 2, KubeMarks.MERGE, "true");
            eventually(() -> assertThat(fixture.instances("web")).hasSize(3));
        }
        try (RunningCommand bridge = fixture.bridge()) {
            awaitLog(bridge, "In sync");
            assertThat(fixture.instances("web")).hasSize(3);
            assertThat(bridge.printed().err()).doesNotContain("Skipped");
        }
    }

    private void deployWeb(String namespace, String created, int pods, String... annotations) {
        ObjectNode service = KubeFixtures.service("web", annotations);
        service.withObject("/metadata/annotations").put(KubeMarks.IMPORT, "true");
        service.withObject("/metadata")
                .put("namespace", namespace)
                .put("uid", namespace)
                .put("creationTimestamp", created);
        ObjectNode slice = KubeFixtures.slice("web-a", "web", KubeFixtures.readyPods(pods));
        slice.withObject("/metadata").put("namespace", namespace);
        kube.put(service);
        kube.put(slice);
    }

    @Test
    void aMoveBetweenSlicesChangesNothing() {
        kube.put(KubeFixtures.slice("web-a", "web", KubeFixtures.readyPods(1)));
        try (RunningCommand bridge = fixture.bridge("--removal-delay=1h")) {
            eventually(() -> assertThat(fixture.statuses("web")).containsExactly("pod-1 UP"));
            long revision = fixture.instances("web").get(0).modifiedRevision();

            kube.put(KubeFixtures.slice("web-a", "web", List.of(KubeFixtures.pod(2, true, false))));
            eventually(() -> assertThat(fixture.statuses("web")).containsExactly("pod-1 UP", "pod-2 UP"));
            kube.put(KubeFixtures.slice(
                    "web-b", "web", List.of(KubeFixtures.pod(1, true, false), KubeFixtures.pod(3, true, false))));
            eventually(() -> assertThat(fixture.statuses("web")).hasSize(3));

            assertThat(fixture.instances("web").get(0).modifiedRevision()).isEqualTo(revision);
            assertThat(bridge.printed().err()).doesNotContain("Skipped");
        }
    }

    @Test
    void restartsErrorsMalformedObjectsAndLostDataRemoveNoInstance() throws Exception {
        kube.put(KubeFixtures.slice("web-a", "web", KubeFixtures.readyPods(7)));
        try (RunningCommand first = fixture.bridge("--ttl=1s")) {
            awaitLog(first, "In sync: 7 instances imported");
            kube.fail(
                    new FakeKubeApiServer.Fault(uri -> uri.contains("endpointslices"), 403, "{'message':'forbidden'}"));
            awaitLog(first, "Out of sync: cannot read EndpointSlices: the API server responded with 403: forbidden");
            eventually(() -> assertThat(fixture.statuses("kubernetes-bridge")).containsExactly("prod DOWN"));

            try (RunningCommand second = fixture.bridge("--health-port=0", "--health-bind=127.0.0.1")) {
                assertThat(first.awaitExit()).isEqualTo(6);
                awaitLog(second, "Out of sync");
                assertThat(get(second, "/readyz").statusCode()).isEqualTo(503);
                assertThat(get(second, "/healthz").statusCode()).isEqualTo(200);

                kube.put(KubeFixtures.slice("web-a", "web", List.of()).put("endpoints", "none"));
                kube.fail(null);
                awaitLog(second, "In sync");
                awaitLog(second, "Skipped EndpointSlice shop/web-a: endpoints");
                assertThat(get(second, "/readyz").statusCode()).isEqualTo(200);
                assertThat(fixture.instances("web")).hasSize(7);

                kube.put(KubeFixtures.slice("web-a", "web", KubeFixtures.readyPods(6)));
                eventually(() -> assertThat(fixture.instances("web")).hasSize(6));

                kube.changeUnobserved(() -> kube.delete("EndpointSlice", "web-a"));
                awaitLog(second, "Deferring the removal of 6 of 6 imported instances for 5m");
                assertThat(get(second, "/metrics").body())
                        .contains("registry_kubernetes_deferred_removals{direction=\"import\"} 6");
            }
        }
        assertThat(fixture.instances("web")).hasSize(6);

        try (RunningCommand third = fixture.bridge("--mass-deletion-delay=100ms")) {
            awaitLog(third, "In sync: 0 instances imported");
            assertThat(fixture.instances("web")).isEmpty();
        }
    }

    @Test
    void theInstancesAreDownIfKubernetesStaysUnreadable() {
        var forbidden =
                new FakeKubeApiServer.Fault(uri -> uri.contains("endpointslices"), 403, "{'message':'forbidden'}");
        kube.put(KubeFixtures.slice("web-a", "web", KubeFixtures.readyPods(1)));
        try (RunningCommand first = fixture.bridge()) {
            awaitLog(first, "In sync");
            kube.fail(forbidden);
            assertDownUntilReadable(first);
        }
        kube.fail(forbidden);
        try (RunningCommand neverSynced = fixture.bridge()) {
            assertDownUntilReadable(neverSynced);
        }
    }

    private void assertDownUntilReadable(RunningCommand bridge) {
        awaitLog(bridge, "Out of sync: cannot read EndpointSlices");
        assertThat(fixture.statuses("web")).allMatch(status -> status.endsWith(" UP"));

        fixture.skip(Reconciler.MAX_COPY_AGE);
        eventually(() ->
                assertThat(fixture.statuses("web")).singleElement().asString().endsWith(" DOWN"));

        kube.fail(null);
        eventually(() ->
                assertThat(fixture.statuses("web")).singleElement().asString().endsWith(" UP"));
    }

    @Test
    void exportsIntoSlicesWithoutLoopsAndPurgesItsCopies() {
        kube.put(KubeFixtures.service("web", KubeMarks.IMPORT, "true", KubeMarks.EXPORT, "true"));
        kube.put(KubeFixtures.slice("web-a", "web", KubeFixtures.readyPods(1)));
        kube.put(KubeFixtures.service("pay-taken"));
        IntStream.range(0, 250).parallel().forEach(n -> fixture.register("web", "vm-" + n, "http://192.0.2." + n));
        fixture.register("web", "local", "http://127.0.0.1");
        Stream.of("pay", "pay-taken", "pay_bad")
                .forEach(service -> fixture.register(service, "p1", "http://192.0.2.1:8080"));
        String[] export = {"--allow-cidr=0.0.0.0/0", "--create-services=pay*", "--create-in=shop"};

        try (RunningCommand bridge = fixture.bridge(export)) {
            awaitLog(bridge, "Created Service shop/pay");
            awaitLog(bridge, "Skipped Service shop/pay-taken: it already exists");
            awaitLog(bridge, "Skipped Service shop/pay_bad: not a valid name");
            awaitLog(bridge, "127.0.0.1 is a loopback");
            eventually(() -> assertThat(fixture.exported("pay")).hasSize(1));
            eventually(() -> assertThat(fixture.exported("web")).hasSize(250));
            assertThat(fixture.writes()).hasSize(5);

            var unused = fixture.registry.update(InstanceUpdate.of(new InstanceKey(fixture.namespace, "web", "vm-7"))
                    .withStatus(ReportedStatus.DRAINING));
            eventually(() -> assertThat(fixture.exported("web"))
                    .filteredOn(each -> each.at("/conditions/terminating").asBoolean())
                    .hasSize(1));
            assertThat(fixture.writes()).hasSize(6);

            kube.delete("EndpointSlice", "web-registry-1");
            eventually(() -> assertThat(fixture.exported("web")).hasSize(250));

            var alsoUnused = fixture.registry.deregister(new InstanceKey(fixture.namespace, "pay", "p1"));
            eventually(() -> assertThat(fixture.exported("pay")).isEmpty());
            assertThat(fixture.writes()).hasSize(9); // two to restore the slice, because another one had room
            assertThat(kube.all("Service")).hasSize(3);
            eventually(() -> assertThat(fixture.instances("web")).hasSize(252));
        }

        RunningCommand purge = fixture.bridge(export[0], "--purge", "--output=json");
        assertThat(purge.awaitExit()).isZero();
        assertThat(purge.printed().out()).contains("{\"cluster\":\"prod\",\"instances\":1,\"endpoint_slices\":3}");
        assertThat(fixture.instances("web")).hasSize(251);
        assertThat(fixture.instances("kubernetes-bridge")).isEmpty();
        assertThat(kube.all("EndpointSlice")).hasSize(1);
    }

    @Test
    void aHangingRemovalIsReportedAsLag() throws Exception {
        kube.put(KubeFixtures.service("orders", KubeMarks.EXPORT, "true"));
        fixture.register("orders", "o1", "http://192.0.2.1");
        kube.hang(request -> request.startsWith("DELETE"));
        try (RunningCommand bridge = fixture.bridge(
                "--allow-cidr=192.0.2.0/24", "--kube-timeout=1h", "--health-port=0", "--health-bind=127.0.0.1")) {
            awaitLog(bridge, "In sync");
            var unused = fixture.registry.deregister(new InstanceKey(fixture.namespace, "orders", "o1"));
            eventually(() -> assertThat(fixture.writes()).hasSize(2));
            fixture.skip(Duration.ofMinutes(1));

            awaitLog(bridge, "Out of sync: the exported endpoints of Service shop/orders lag more than 10s");
            assertThat(get(bridge, "/readyz").statusCode()).isEqualTo(503);
            assertThat(get(bridge, "/readyz").body()).startsWith("out of sync: the exported endpoints lag 1m");
            eventually(() -> assertThat(fixture.statuses("kubernetes-bridge")).containsExactly("prod DOWN"));

            kube.release();
            eventually(() -> assertThat(get(bridge, "/readyz").body()).isEqualTo("in sync\n"));
            assertThat(fixture.exported("orders")).isEmpty();
        }
    }

    @Test
    void anEmptiedRegistryDoesNotEmptyTheSlices() {
        kube.put(KubeFixtures.service("orders", KubeMarks.EXPORT, "true"));
        IntStream.range(0, 5).forEach(n -> fixture.register("orders", "o" + n, "http://192.0.2." + n));
        try (RunningCommand bridge = fixture.bridge("--allow-cidr=192.0.2.0/24")) {
            awaitLog(bridge, "In sync: 0 instances imported, 5 endpoints exported");
        }
        fixture.instances("orders").forEach(instance -> fixture.registry.deregister(instance.key()));

        try (RunningCommand bridge = fixture.bridge("--allow-cidr=192.0.2.0/24")) {
            awaitLog(bridge, "Deferring the removal of 5 of 5 exported endpoints");
            fixture.register("orders", "new", "http://192.0.2.100");
            eventually(() -> assertThat(fixture.exported("orders")).hasSize(6));
        }
    }

    @ParameterizedTest
    @CsvSource({"first, second, first", "'', '', uid-web"})
    @LongForm
    void anotherClusterGetsTheNameOnlyByAnExplicitTakeOver(String firstUid, String secondUid, String ownerId)
            throws IOException {
        kube.setSystemUid(firstUid);
        kube.put(KubeFixtures.slice("web-a", "web", KubeFixtures.readyPods(1)));
        try (FakeKubeApiServer other = otherCluster(secondUid);
                RunningCommand first = fixture.bridge()) {
            eventually(() -> assertThat(fixture.statuses("kubernetes-bridge")).containsExactly("prod UP"));
            long lease = fixture.instances("kubernetes-bridge").get(0).leaseId();

            assertRejected(fixture.bridge(other), "--take-over=" + ownerId);
            assertRejected(fixture.bridge(other, "--take-over=unknown"), "--take-over=" + ownerId);
            assertThat(fixture.statuses("web")).containsExactly("pod-1 UP");
            assertThat(fixture.instances("kubernetes-bridge").get(0).leaseId()).isEqualTo(lease);

            try (RunningCommand second = fixture.bridge(other, "--take-over=" + ownerId)) {
                assertThat(first.awaitExit()).isEqualTo(6);
                awaitLog(second, "In sync");
                eventually(() -> assertThat(fixture.statuses("web")).containsExactly("pod-2 UP"));
            }
            assertRejected(fixture.bridge(), "belongs to another Kubernetes cluster");
        }
    }

    @Test
    void importsWithoutARecordedOwnerAreAdoptedOnlyByTheClusterThatRunsThem() throws IOException {
        importOnePodAndStop();
        fixture.register("kubernetes-bridge", "prod", "http://192.0.2.1"); // without metadata, as in release 897366aa
        List<Instance> imported = fixture.instances("web");

        try (FakeKubeApiServer other = otherCluster("second")) {
            assertRejected(fixture.bridge(other), "none of its imported pods runs here");
        }
        try (RunningCommand bridge = fixture.bridge()) {
            awaitLog(bridge, "In sync");
            eventually(() -> assertThat(
                            fixture.instances("kubernetes-bridge").get(0).spec().metadata())
                    .containsEntry("kubernetes.cluster-uid", "first"));
        }
        assertThat(fixture.instances("web")).isEqualTo(imported);
    }

    @Test
    void anotherClusterPurgesOnlyByAnExplicitTakeOver() throws IOException {
        importOnePodAndStop();
        try (FakeKubeApiServer other = otherCluster("second")) {
            assertRejected(fixture.bridge(other, "--purge"), "--take-over=first");
            assertThat(fixture.instances("web")).hasSize(1);

            assertThat(fixture.bridge(other, "--purge", "--take-over=first").awaitExit())
                    .isZero();
            assertThat(fixture.instances("web")).isEmpty();
        }
    }

    @Test
    void aFailedReadOfTheClusterUidKeepsTheStoredOne() {
        importOnePodAndStop();
        kube.fail(new FakeKubeApiServer.Fault(uri -> uri.endsWith("kube-system"), 503, "{'message':'overloaded'}"));

        try (RunningCommand bridge = fixture.bridge()) {
            awaitLog(bridge, "overloaded");
            assertThat(fixture.instances("kubernetes-bridge").get(0).spec().metadata())
                    .containsEntry("kubernetes.cluster-uid", "first");
            kube.fail(null);
            awaitLog(bridge, "In sync");
        }
    }

    @Test
    @LongForm
    void aPurgeWithoutKubernetesRequiresAStoppedBridge() {
        FakeKubeApiServer none = null;
        kube.put(KubeFixtures.slice("web-a", "web", KubeFixtures.readyPods(1)));
        try (RunningCommand bridge = fixture.bridge("--ttl=3s")) {
            awaitLog(bridge, "In sync");
            assertRejected(fixture.bridge(none, "--purge", "--timeout=3s"), "a bridge that is still running");
        }
        assertThat(fixture.bridge(none, "--purge").awaitExit()).isZero();
        assertThat(fixture.instances("web")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBridgeThatLosesTheRaceForItsNameWritesNothing(boolean registeredBefore) {
        importOnePodAndStop();
        InstanceKey own = new InstanceKey(fixture.namespace, "kubernetes-bridge", "prod");
        var unused = fixture.registry.deregister(own);
        if (registeredBefore) {
            fixture.register("kubernetes-bridge", "prod", "http://192.0.2.1");
        }
        kube.put(KubeFixtures.slice("web-a", "web", KubeFixtures.readyPods(2)));
        kube.put(KubeFixtures.service("orders", KubeMarks.EXPORT, "true"));
        fixture.register("orders", "o1", "http://192.0.2.1");
        String lastReadOfTheCheck = "/namespaces/shop/endpointslices";
        kube.hang(request -> request.contains(lastReadOfTheCheck));

        RunningCommand bridge = fixture.bridge("--allow-cidr=192.0.2.0/24", "--kube-namespace=shop");
        eventually(() -> assertThat(kube.requests()).anyMatch(request -> request.contains(lastReadOfTheCheck)));
        var alsoUnused =
                fixture.registry.register(InstanceSpec.of(own).withMetadata("kubernetes.cluster-uid", "winner"));
        kube.release();

        assertRejected(bridge, "--take-over=winner");
        assertThat(fixture.statuses("web")).containsExactly("pod-1 UP");
        assertThat(fixture.writes()).isEmpty();
    }

    private void importOnePodAndStop() {
        kube.setSystemUid("first");
        kube.put(KubeFixtures.slice("web-a", "web", KubeFixtures.readyPods(1)));
        try (RunningCommand bridge = fixture.bridge()) {
            awaitLog(bridge, "In sync");
            eventually(() -> assertThat(fixture.statuses("kubernetes-bridge")).containsExactly("prod UP"));
        }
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
}
