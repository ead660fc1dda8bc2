package io.serviceregistry.spring.samples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.boot.EmbeddedRegistry;
import io.serviceregistry.spring.ApplicationLeadership;
import io.serviceregistry.spring.LeadershipGrantedEvent;
import io.serviceregistry.spring.LeadershipRevokedEvent;
import io.serviceregistry.test.ServiceRegistryTest;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.test.context.TestPropertySource;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Runs the manual's samples of the starter and of the test support, in an application that is the service "payment" and calls itself. */
@TestPropertySource(properties = {"spring.application.name=payment", "serviceregistry.election.enabled=true"})
// docs/guides/spring.md
@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT)
@ServiceRegistryTest
class SpringSamplesClusterTest {
    @Test
    void isRegistered(EmbeddedRegistry registry, @Autowired DiscoveryClient discovery) {
        // end of sample
        eventually()
                .untilAsserted(
                        () -> assertThat(discovery.getInstances("payment")).hasSize(1));
        assertThat(registry.fault()).isEmpty();
    }

    @Test
    void callsAServiceByItsName(@Autowired Application application, @Autowired RestClient.Builder restClient) {
        eventually()
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(application.charge(restClient)).isEqualTo("charged"));
    }

    @Test
    void worksWhileItLeads(@Autowired Worker worker, @Autowired ApplicationLeadership leadership) {
        eventually().untilAsserted(() -> assertThat(worker.consumer.calls).containsExactly("start"));

        worker.cleanUp();
        assertThat(worker.orders.tokens)
                .containsExactly(leadership.lock().orElseThrow().token());

        leadership.resign();
        eventually().untilAsserted(() -> assertThat(worker.consumer.calls).startsWith("start", "stop"));
    }

    private static ConditionFactory eventually() {
        return await().atMost(Duration.ofMinutes(1));
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    @Import({Charges.class, Worker.class})
    static class Application {
        // docs/guides/spring.md
        @Bean
        @LoadBalanced
        RestClient.Builder restClient() {
            var requests = new JdkClientHttpRequestFactory(HttpClient.newBuilder()
                    .connectTimeout(Duration.ofSeconds(1))
                    .build());
            requests.setReadTimeout(Duration.ofSeconds(2));
            return RestClient.builder().requestFactory(requests);
        }

        String charge(RestClient.Builder restClient) {
            return restClient
                    .build()
                    .get()
                    .uri("http://payment/charges/7")
                    .retrieve()
                    .body(String.class);
        }
        // end of sample
    }

    @RestController
    static class Charges {
        @GetMapping("/charges/7")
        String charge() {
            return "charged";
        }
    }

    static class Worker {
        private final Orders orders = new Orders();
        private final QueueConsumer consumer = new QueueConsumer();
        private final ApplicationLeadership leadership;

        Worker(ApplicationLeadership leadership) {
            this.leadership = leadership;
        }

        // docs/guides/spring.md
        @Scheduled(fixedDelay = 60_000)
        void cleanUp() {
            leadership.lock().ifPresent(lock -> orders.deleteExpired(lock.token()));
        }

        @EventListener
        void onGranted(LeadershipGrantedEvent event) {
            consumer.start();
        }

        @EventListener
        void onRevoked(LeadershipRevokedEvent event) {
            consumer.stop();
        }
        // end of sample
    }

    private static final class Orders {
        final List<Long> tokens = new CopyOnWriteArrayList<>();

        void deleteExpired(long token) {
            tokens.add(token);
        }
    }

    private static final class QueueConsumer {
        final List<String> calls = new CopyOnWriteArrayList<>();

        void start() {
            calls.add("start");
        }

        void stop() {
            calls.add("stop");
        }
    }
}
