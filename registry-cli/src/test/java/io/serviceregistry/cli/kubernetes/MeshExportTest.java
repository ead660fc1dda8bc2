package io.serviceregistry.cli.kubernetes;

import static io.serviceregistry.client.EffectiveStatus.DRAINING;
import static io.serviceregistry.client.EffectiveStatus.UP;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.kubernetes.SimKubeApiServer.Outcome;
import io.serviceregistry.cli.kubernetes.api.KubeResource;
import io.serviceregistry.cli.kubernetes.model.KubeMarks;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Single cases of {@link MeshExportSimulation}, and the reports of a bridge that lags, in virtual time. */
class MeshExportTest {
    private final SimExportBridge bridge = new SimExportBridge(Duration.ofMinutes(5));
    private final SimKubeApiServer kube = bridge.kube;
    private final ObjectNode service = SimExportBridge.service("orders");

    @BeforeEach
    void createService() {
        kube.put(KubeResource.SERVICES, service);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRolloutWithSlowWritesRemovesEachInstanceWithinTwoWrites(boolean ownPorts) {
        IntStream.rangeClosed(1, 30).forEach(n -> bridge.register(order(n, ownPorts ? n : 80), UP));
        start();
        kube.latency = () -> Duration.ofMillis(2_400);

        for (int n = 1; n <= 30; n++) {
            bridge.register(order(100 + n, ownPorts ? 100 + n : 80), UP);
            bridge.deregister(order(n, 80).key());
            run(2);
            String removed = "@192.0.2." + (n - 2) + ':';
            assertThat(slices()).hasSize(30).noneMatch(socket -> socket.contains(removed));
        }
        assertThat(bridge.log).singleElement().asString().startsWith("In sync");
    }

    @Test
    void theOldEndpointsRemainWhileTheNewOnesCannotBeWritten() {
        bridge.register(order(1, 80), UP);
        start();
        kube.outcome = object -> object.toString().contains("192.0.2.2") ? Outcome.UNAVAILABLE : Outcome.STORED;
        bridge.register(order(2, 81), UP);
        bridge.register(order(1, 80), DRAINING);
        run(8);
        assertThat(bridge.listed(KubeResource.ENDPOINT_SLICES)).singleElement().matches(ListedSocket::ready);

        kube.outcome = object -> Outcome.STORED;
        run(3);
        assertThat(bridge.listed(KubeResource.ENDPOINT_SLICES))
                .filteredOn(ListedSocket::ready)
                .map(ListedSocket::toString)
                .containsExactly("http@192.0.2.2:81");
    }

    @Test
    void aBridgeThatLagsSaysSoUntilItHasCaughtUp() {
        bridge.register(order(1, 80), UP);
        start();
        kube.latency = () -> Duration.ofSeconds(20);
        bridge.deregister(order(1, 80).key());
        run(9);
        assertThat(bridge.monitor().findUnreadyReason()).isEmpty();

        run(4);
        assertThat(bridge.monitor().findUnreadyReason())
                .contains("out of sync: the exported endpoints lag 12s behind the registry; see the log");
        assertThat(bridge.monitor().metrics())
                .contains("export_lag_seconds{direction=\"export\"} 12.8", "in_sync{direction=\"export\"} 0");

        run(8);
        assertThat(bridge.monitor().metrics()).contains("export_lag_seconds{direction=\"export\"} 0.0");
        assertThat(bridge.log).hasSize(3).last().asString().startsWith("In sync");
        assertThat(bridge.log.get(1)).startsWith("Out of sync: the exported endpoints of Service shop/orders lag");
    }

    @Test
    void aRejectedRemovalCountsAsLagButARejectedAdditionDoesNot() {
        bridge.register(order(1, 80), UP);
        start();
        kube.outcome = object -> Outcome.REJECTED;
        bridge.register(order(2, 80), UP);
        run(60);
        assertThat(bridge.monitor().findUnreadyReason()).isEmpty();
        assertThat(bridge.log)
                .filteredOn(line -> line.contains("denied by a webhook"))
                .hasSize(1);
        assertThat(kube.requests()).isLessThan(15);

        bridge.deregister(order(1, 80).key());
        run(11);
        assertThat(bridge.monitor().findUnreadyReason()).get().asString().contains("lag");
    }

    @Test
    void anUnavailableApiServerIsReportedOnce() {
        start();
        kube.outcome = object -> Outcome.UNAVAILABLE;
        bridge.register(order(1, 80), UP);
        run(8);
        assertThat(bridge.log).hasSize(2).last().asString().contains("Out of sync: cannot write", "503");

        kube.outcome = object -> Outcome.STORED;
        run(2);
        assertThat(bridge.log).hasSize(3).last().asString().startsWith("In sync");
    }

    @Test
    void forbiddenAdditionsDoNotKeepARemovedInstance() {
        IntStream.rangeClosed(1, 2).forEach(n -> bridge.register(order(n, 80), UP));
        start();
        kube.latency = () -> Duration.ofSeconds(1);
        kube.outcome = object -> object.toString().contains("192.0.2.20") ? Outcome.REJECTED : Outcome.STORED;

        bridge.deregister(order(1, 80).key());
        for (int n = 200; n < 203; n++) {
            bridge.register(order(n, 80), UP);
            run(1);
        }

        assertThat(slices()).containsExactly("http@192.0.2.2:80");
    }

    @Test
    void hangingWritesInOneNamespaceDoNotDelayAnother() {
        start();
        int before = kube.requests();
        kube.latency = () -> Duration.ofHours(1);
        for (int n = 0; n < 100; n++) {
            ObjectNode stuck = KubeFixtures.service("s" + n, KubeMarks.EXPORT, "true", KubeMarks.NAME, "stuck");
            stuck.withObject("/metadata").put("namespace", "other");
            kube.put(KubeResource.SERVICES, stuck);
        }
        bridge.register(InstanceSpec.of("stuck", "s1", "http://192.0.2.9"), UP);
        run(1);
        assertThat(kube.requests() - before).isEqualTo(32);

        kube.latency = () -> Duration.ZERO;
        bridge.register(order(1, 80), UP);
        run(1);
        assertThat(slices()).containsExactly("http@192.0.2.1:80");
    }

    @Test
    void anOnlyInstanceThatRestartsWithOneMorePortKeepsItsSlice() {
        bridge.register(order(1, 80), UP);
        start();

        bridge.register(restarted(1), UP);
        run(1);
        bridge.deregister(order(1, 80).key());
        run(1);

        assertThat(slices()).containsExactly("http@192.0.2.1:80", "metrics@192.0.2.1:81");
        assertThat(kube.requests()).isEqualTo(2);
    }

    @Test
    void aSwitchToOtherHostsListsTheNewInstancesBeforeItDrainsTheOldOnes() {
        bridge.register(order(1, 80), UP);
        bridge.register(order(2, 90), DRAINING);
        start();
        List<List<String>> states = new ArrayList<>();
        kube.observer = (resource, before, after) -> states.add(slices());

        bridge.register(order(1, 80), DRAINING);
        bridge.register(order(2, 90), UP);
        run(1);

        assertThat(states)
                .containsExactly(
                        List.of("http@192.0.2.1:80", "http@192.0.2.2:90"),
                        List.of("http@192.0.2.1:80 unready", "http@192.0.2.2:90"));
    }

    @Test
    void endpointsThatRelease120ShouldNotHaveListedAreNoMassDeletion() {
        service.withObject("/metadata/annotations").put(KubeMarks.SERVICE_ENTRY, "true");
        kube.put(KubeResource.SERVICES, service);
        bridge.register(restarted(1), UP);
        for (int n = 1; n <= 6; n++) {
            bridge.register(spec("drained" + n, "192.0.2.1:" + n), DRAINING);
            String host = "[2001:db8::" + n + ']';
            bridge.register(spec("v6-" + n, host + ":80").withEndpoint("metrics", "http://" + host + ":81"), UP);
        }
        ReleasedExport.store(bridge);

        start();

        assertThat(slices()).containsExactly("http@192.0.2.1:80", "metrics@192.0.2.1:81");
        assertThat(bridge.listed(KubeResource.SERVICE_ENTRIES)).hasSize(2);
        assertThat(bridge.log).noneMatch(line -> line.startsWith("Deferring"));
    }

    @Test
    void instancesThatWereAllReplacedWhileTheBridgeWasDownAreNoMassDeletion() {
        IntStream.rangeClosed(1, 6).forEach(n -> bridge.register(order(n, 80), UP));
        ReleasedExport.store(bridge);
        for (int n = 1; n <= 6; n++) {
            bridge.deregister(order(n, 80).key());
            bridge.register(order(100 + n, 80), UP);
        }
        kube.latency = () -> Duration.ofSeconds(2);

        bridge.start();
        run(5);

        assertThat(slices()).hasSize(6).allMatch(socket -> socket.startsWith("http@192.0.2.10"));
    }

    @Test
    void aRejectedEditOfThePortsKeepsTheLiveEndpointsOfTheEntry() {
        service.withObject("/metadata/annotations").put(KubeMarks.SERVICE_ENTRY, "true");
        kube.put(KubeResource.SERVICES, service);
        IntStream.rangeClosed(1, 2).forEach(n -> bridge.register(restarted(n), UP));
        start();
        kube.outcome = object -> object.toString().contains("metrics") ? Outcome.STORED : Outcome.REJECTED;

        service.withArray("/spec/ports").remove(1);
        kube.put(KubeResource.SERVICES, service);
        bridge.deregister(restarted(1).key());
        run(5);

        assertThat(bridge.listed(KubeResource.SERVICE_ENTRIES))
                .map(ListedSocket::toString)
                .containsExactly("http@192.0.2.2:80", "metrics@192.0.2.2:81");
    }

    private void start() {
        bridge.start();
        run(2);
        assertThat(bridge.monitor().findUnreadyReason()).isEmpty();
    }

    private void run(int seconds) {
        bridge.run(Duration.ofSeconds(seconds));
    }

    private List<String> slices() {
        return bridge.listed(KubeResource.ENDPOINT_SLICES).stream()
                .map(ListedSocket::toString)
                .sorted()
                .toList();
    }

    private static InstanceSpec order(int host, int port) {
        return spec("o" + host, "192.0.2." + host + ':' + port);
    }

    private static InstanceSpec restarted(int host) {
        return spec("new" + host, "192.0.2." + host + ":80").withEndpoint("metrics", "http://192.0.2." + host + ":81");
    }

    private static InstanceSpec spec(String id, String socket) {
        return InstanceSpec.of(InstanceKey.of("default/orders", id)).withEndpoint("http", "http://" + socket);
    }
}
