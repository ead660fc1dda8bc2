package io.serviceregistry.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.kv.KeyValueStore;
import io.serviceregistry.client.lock.LockHolder;
import io.serviceregistry.node.boot.EmbeddedRegistry;
import io.serviceregistry.spring.payment.PaymentApplication;
import io.serviceregistry.test.ServiceRegistryTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.event.EventListener;

/** Verifies that an application under {@code @SpringBootTest} automatically connects to the registry of {@code @ServiceRegistryTest}. */
@SpringBootTest(
        classes = {PaymentApplication.class, ApplicationUnderTestClusterTest.LeadershipEvents.class},
        webEnvironment = WebEnvironment.RANDOM_PORT,
        properties = {
            "spring.application.name=payment",
            "serviceregistry.addresses=what production has",
            "serviceregistry.election.enabled=true",
            "serviceregistry.election.value=me"
        })
@ServiceRegistryTest
class ApplicationUnderTestClusterTest {

    @Test
    void isRegisteredAndFoundInTheRegistryOfTheTest(
            EmbeddedRegistry registry, @Autowired DiscoveryClient discovery, @Autowired RegistryClient client) {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(
                                client.discover(ServiceQuery.of("payment")).instances())
                        .extracting(Instance::status)
                        .containsExactly(EffectiveStatus.UP));
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(
                        () -> assertThat(discovery.getInstances("payment")).hasSize(1));
        assertThat(discovery.getServices()).containsExactly("payment");
        assertThat(client.leaderAddress()).hasValue(registry.address());
    }

    @Test
    void leadsItsElectionAndCanFenceWrites(
            @Autowired ApplicationLeadership leadership,
            @Autowired LeadershipEvents events,
            @Autowired KeyValueStore kv) {
        await().atMost(Duration.ofMinutes(1)).until(() -> events.seen.size() == 1);
        assertThat(leadership.findLeader().map(LockHolder::value)).contains("me");
        kv.transaction()
                .ifHeld(leadership.lock().orElseThrow())
                .put("owner", "me")
                .commit();

        leadership.resign();
        await().atMost(Duration.ofMinutes(1)).until(() -> events.seen.size() == 3);
        leadership.stop();
        assertThat(events.seen).containsExactly("granted", "revoked", "granted", "revoked");
        assertThat(leadership.isLeader()).isFalse();
    }

    static class LeadershipEvents {
        final List<String> seen = new CopyOnWriteArrayList<>();

        @EventListener(LeadershipGrantedEvent.class)
        void granted() {
            seen.add("granted");
        }

        @EventListener(LeadershipRevokedEvent.class)
        void revoked() {
            seen.add("revoked");
        }
    }
}
