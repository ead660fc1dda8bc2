package io.serviceregistry.cli.kubernetes.exporter;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.kubernetes.FakeKubeApiServer;
import io.serviceregistry.cli.kubernetes.KubeFixtures;
import io.serviceregistry.cli.kubernetes.api.KubeApiClient;
import io.serviceregistry.cli.kubernetes.api.KubeResource;
import io.serviceregistry.cli.kubernetes.model.KubeMarks;
import io.serviceregistry.cli.kubernetes.model.KubeService;
import io.serviceregistry.cli.kubernetes.model.KubeServiceReader;
import io.serviceregistry.cli.kubernetes.model.KubeServiceState;
import io.serviceregistry.cli.kubernetes.sync.CopyDirection;
import io.serviceregistry.cli.kubernetes.sync.KubeBridgeInbox;
import io.serviceregistry.cli.kubernetes.sync.SkippedObjectLog;
import io.serviceregistry.cli.testkit.ManualClock;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.WatchedInstances;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class KubeExporterTest {
    @Test
    void aFailedWatchSuspendsOnlyTheWritesToItsNamespace() throws IOException, InterruptedException {
        KubeBridgeInbox inbox = new KubeBridgeInbox();
        KubeService service = KubeServiceReader.read(KubeFixtures.service("orders", KubeMarks.EXPORT, "true"));
        inbox.changed(Map.of(service.name(), KubeServiceState.ABSENT.withService(service)), true);
        InstanceSpec spec = InstanceSpec.of("default/orders", "o1", "http://192.0.2.1");
        var instances = WatchedInstances.copyOf(1, Map.of(spec.key(), ExportedEndpointMapperTest.up(spec)));
        KubeBridgeInbox.registryListener("default", List.of(inbox)).synced(WatchedInstances.NONE, instances);
        inbox.setKubeWatchState(new KubeBridgeInbox.KubeWatch(KubeResource.SERVICES, "deleted"), "403");
        var ownWatch = new KubeBridgeInbox.KubeWatch(KubeResource.ENDPOINT_SLICES, "shop");

        try (FakeKubeApiServer server = new FakeKubeApiServer()) {
            ManualClock clock = new ManualClock();
            KubeApiClient api = new KubeApiClient(server.url(), null, null, Duration.ofMinutes(1), clock);
            CopyDirection exporter = KubeExporter.ofSlices(
                    api, Runnable::run, KubeFixtures.SETTINGS, clock, new SkippedObjectLog(line -> {}));
            inbox.setKubeWatchState(ownWatch, "403");
            runRound(exporter, inbox);
            assertThat(server.requests()).isEmpty();

            inbox.setKubeWatchState(ownWatch, null);
            runRound(exporter, inbox);
            assertThat(server.all("EndpointSlice")).hasSize(1);
        }
    }

    private static void runRound(CopyDirection exporter, KubeBridgeInbox inbox)
            throws IOException, InterruptedException {
        KubeBridgeInbox.Batch batch = inbox.take(Duration.ZERO);
        exporter.apply(batch);
        exporter.write(batch);
    }
}
