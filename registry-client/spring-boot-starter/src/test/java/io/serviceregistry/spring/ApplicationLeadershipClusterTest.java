package io.serviceregistry.spring;

import static org.awaitility.Awaitility.await;

import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.lock.LockSpec;
import io.serviceregistry.node.boot.EmbeddedRegistry;
import io.serviceregistry.test.ServiceRegistryTest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.context.support.GenericApplicationContext;

/** Tests applications that shut down when they lose their leadership. */
@ServiceRegistryTest
class ApplicationLeadershipClusterTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final GenericApplicationContext context = new GenericApplicationContext();
    private RegistryClient client;

    @BeforeEach
    void connect(EmbeddedRegistry registry) {
        client = RegistryClient.builder().addresses(registry.address()).build();
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    @Test
    void aListenerThatClosesTheContextDoesNotWaitForTheShutdownTimeout() {
        lead("resigning", Duration.ofHours(1)).resign();

        await().atMost(PATIENCE).until(() -> !context.isActive());
    }

    @Test
    void aShutdownCompletesAlthoughItsListenerClosesTheContextAgain() {
        lead("closing", Duration.ofMillis(100));

        CompletableFuture<Void> closed = CompletableFuture.runAsync(context::close);

        await().atMost(PATIENCE).until(closed::isDone);
    }

    private ApplicationLeadership lead(String name, Duration shutdownTimeout) {
        ApplicationLeadership leadership = new ApplicationLeadership(client.locks(), LockSpec.of(name), event -> {
            if (event instanceof LeadershipRevokedEvent) {
                context.close();
            }
        });
        DefaultLifecycleProcessor lifecycle = new DefaultLifecycleProcessor();
        lifecycle.setTimeoutPerShutdownPhase(shutdownTimeout.toMillis());
        context.registerBean("lifecycleProcessor", DefaultLifecycleProcessor.class, () -> lifecycle);
        context.registerBean(ApplicationLeadership.class, () -> leadership);
        context.refresh();
        await().atMost(PATIENCE).until(leadership::isLeader);
        return leadership;
    }
}
