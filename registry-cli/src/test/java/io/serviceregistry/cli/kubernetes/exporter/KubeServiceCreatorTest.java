package io.serviceregistry.cli.kubernetes.exporter;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.kubernetes.FakeKubeApiServer;
import io.serviceregistry.cli.kubernetes.KubeFixtures;
import io.serviceregistry.cli.kubernetes.api.KubeApiClient;
import io.serviceregistry.cli.kubernetes.model.KubeMarks;
import io.serviceregistry.cli.kubernetes.model.KubeService;
import io.serviceregistry.cli.kubernetes.model.KubeServiceReader;
import io.serviceregistry.cli.kubernetes.model.KubeServiceState;
import io.serviceregistry.cli.kubernetes.sync.KubeBridgeInbox;
import io.serviceregistry.cli.kubernetes.sync.KubeBridgeSettings;
import io.serviceregistry.cli.kubernetes.sync.SkippedObjectLog;
import io.serviceregistry.cli.testkit.ManualClock;
import io.serviceregistry.cli.text.Glob;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.WatchedInstances;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KubeServiceCreatorTest {
    @Test
    void createsNoMoreServicesThanTheLimit() throws IOException, InterruptedException {
        KubeBridgeSettings base = KubeFixtures.SETTINGS;
        var export =
                new KubeBridgeSettings.Export(base.export().allowedNetworks(), List.of(new Glob("pay*")), "shop", null);
        var settings = new KubeBridgeSettings(
                "prod", base.kubeNamespaces(), "default", Map.of(), export, Duration.ZERO, Duration.ZERO);
        KubeBridgeInbox inbox = new KubeBridgeInbox();
        for (int n = 1; n < KubeServiceCreator.MAX_CREATED_SERVICES; n++) {
            ObjectNode json = KubeFixtures.service("old-" + n);
            json.withObject("/metadata/labels").put(KubeMarks.SERVICE_MANAGER_LABEL, KubeMarks.MANAGER);
            KubeService service = KubeServiceReader.read(json);
            inbox.changed(Map.of(service.name(), KubeServiceState.ABSENT.withService(service)), true);
        }
        Map<InstanceKey, Instance> instances = Stream.of("orders", "pay-a", "pay-b")
                .map(service -> InstanceSpec.of("default/" + service, "i1", "http://192.0.2.1"))
                .collect(Collectors.toMap(InstanceSpec::key, ExportedEndpointMapperTest::up));
        KubeBridgeInbox.registryListener("default", List.of(inbox))
                .synced(WatchedInstances.NONE, WatchedInstances.copyOf(1, instances));
        List<String> log = new ArrayList<>();

        try (FakeKubeApiServer server = new FakeKubeApiServer()) {
            ManualClock clock = new ManualClock();
            KubeApiClient api = new KubeApiClient(server.url(), null, null, Duration.ofMinutes(1), clock);
            KubeServiceCreator creator =
                    new KubeServiceCreator(api, settings, clock, new SkippedObjectLog(log::add), log::add);
            KubeBridgeInbox.Batch batch = inbox.take(Duration.ZERO);
            creator.apply(batch);
            creator.write(batch);
            assertThat(server.all("Service")).hasSize(1);
            assertThat(server.all("Service").get(0).at("/spec/ipFamilies")).hasToString("[\"IPv4\"]");
        }
        assertThat(log)
                .containsExactly(
                        "Created Service shop/pay-a",
                        "Skipped Service shop/pay-b: the bridge creates at most 1000 Services");
    }
}
