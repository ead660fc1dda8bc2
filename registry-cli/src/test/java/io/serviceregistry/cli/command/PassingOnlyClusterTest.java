package io.serviceregistry.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.cli.testkit.RunningCommand;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.client.EmptyReason;
import io.serviceregistry.client.InstanceChanges;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceInstances;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.ServiceView;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.WatchListener;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.WatchedInstances;
import io.serviceregistry.node.boot.EmbeddedRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the zones, pages and events of queries for passing instances, which the client computes itself, against one real node. */
@Timeout(180)
class PassingOnlyClusterTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private static EmbeddedRegistry registry;
    private static RegistryClient client;

    @BeforeAll
    static void start() {
        registry = EmbeddedRegistry.start();
        client = RegistryClient.builder()
                .addresses(registry.address())
                .callDeadline(PATIENCE)
                .build();
    }

    @AfterAll
    static void stop() {
        client.close();
        registry.close();
    }

    @Test
    void warningsCountTowardNeitherThePreferredZoneNorThePage() {
        register("paged", "a1", CheckStatus.WARNING);
        register("paged", "b1", CheckStatus.PASSING);
        register("paged", "b2", CheckStatus.WARNING);
        register("paged", "c1", CheckStatus.PASSING);
        ServiceQuery query = ServiceQuery.of("paged").withFilter(InstanceFilter.PASSING);

        ServiceInstances inZone = client.discover(query.withPreferredZone("b"));
        assertThat(ids(inZone)).containsExactly("b1");
        assertThat(inZone.spilledOver()).isFalse();
        for (ServiceQuery tooFew : List.of(query.withPreferredZone("a"), query.withPreferredZone("b", 2))) {
            assertThat(ids(client.discover(tooFew))).containsExactly("b1", "c1");
            assertThat(client.discover(tooFew).spilledOver()).isTrue();
        }

        ServiceInstances first = client.discover(query.withLimit(1));
        ServiceInstances last = client.discover(query.withLimit(1).withPageToken(first.nextPageToken()));
        assertThat(ids(first)).containsExactly("b1");
        assertThat(first.matching()).isEqualTo(2);
        assertThat(ids(last)).containsExactly("c1");
        assertThat(last.hasNext()).isFalse();
        assertThatIllegalArgumentException().isThrownBy(() -> client.discover(query.withPageToken("other")));
    }

    @Test
    void aServiceWithOnlyWarningsIsEmptyWithAReason() {
        register("slow", "a1", CheckStatus.WARNING);

        try (RunningCommand discover = run("discover slow --passing");
                ServiceView view = client.view(ViewQuery.of("slow").withPassingOnly())) {
            assertThat(discover.awaitExit()).isZero();
            assertThat(discover.printed().out())
                    .contains("its instances are unhealthy")
                    .doesNotContain("a1");
            assertThat(view.awaitSynced(PATIENCE).whyNoneHealthy()).contains(EmptyReason.FILTERED_OUT);
        }
    }

    @Test
    void aWatchReportsAWarningAsLeavingAndARecoveryAsJoining() {
        register("watched", "a1", CheckStatus.PASSING);
        register("watched", "a2", CheckStatus.WARNING);

        try (RunningCommand watch = run("watch watched --passing --once")) {
            assertThat(watch.awaitExit()).isZero();
            assertThat(watch.printed().out()).contains("watched/a1").doesNotContain("a2");
        }

        List<String> events = new CopyOnWriteArrayList<>();
        WatchListener listener = new WatchListener() {
            @Override
            public void changed(InstanceChanges changes, WatchedInstances current) {
                changes.events()
                        .forEach(event ->
                                events.add(event.kind() + " " + event.key().instanceId()));
            }
        };
        try (InstanceWatch watch =
                client.watch(WatchQuery.of("watched").withFilter(InstanceFilter.PASSING), listener)) {
            watch.awaitSynced(PATIENCE);
            client.reportCheck(InstanceKey.of("watched", "a2"), 0, "c", CheckStatus.WARNING, "still slow");
            client.reportCheck(InstanceKey.of("watched", "a1"), 0, "c", CheckStatus.WARNING, "");
            await().atMost(PATIENCE).untilAsserted(() -> assertThat(events).containsExactly("LEFT a1"));

            client.deregister(InstanceKey.of("watched", "a1"));
            client.reportCheck(InstanceKey.of("watched", "a2"), 0, "c", CheckStatus.PASSING, "");
            await().atMost(PATIENCE).untilAsserted(() -> assertThat(events).containsExactly("LEFT a1", "JOINED a2"));
        }
    }

    /** Registers an instance in the zone that the first letter of its id names. */
    private static void register(String service, String id, CheckStatus status) {
        client.register(InstanceSpec.of(service, id, "http://192.0.2.1:80")
                .withZone(id.substring(0, 1))
                .withChecks(List.of(new Check("c", status)))
                .withLease(LeasePolicy.withoutTtl()));
    }

    private static RunningCommand run(String line) {
        return new RunningCommand(
                new SystemCliClock(), List.of((line + " --timeout=1m --address=" + registry.address()).split(" ")));
    }

    private static List<String> ids(ServiceInstances found) {
        return found.instances().stream().map(each -> each.key().instanceId()).toList();
    }
}
