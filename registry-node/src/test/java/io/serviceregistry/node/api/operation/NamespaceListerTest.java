package io.serviceregistry.node.api.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.api.RecordingWrites;
import io.serviceregistry.node.api.operation.NamespaceLister.Page;
import io.serviceregistry.node.api.operation.NamespaceLister.Summary;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualReadiness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NamespaceListerTest {
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final RecordingWrites log = new RecordingWrites();
    private final NamespaceLister list = new NamespaceLister(
            "local",
            new ConsistentViewProvider(
                    deadline -> CompletableFuture.completedFuture(log.views().current()),
                    log.views(),
                    OptionalLong::empty,
                    timer),
            AuthFixtures.open(new ManualReadiness()));

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    @Test
    void countsServicesAndHealthyInstancesPerNamespace() {
        log.change(registry -> {
            registry.register("orders/i-1");
            registry.register("payments/i-1");
            registry.register("payments/i-2");
            registry.apply(Fixtures.updateStatus("payments/i-2", 0, DeclaredInstanceStatus.DOWN));
            registry.register(Fixtures.register(in("staging")));
        });
        assertThat(page(0, "").namespaces())
                .containsExactly(new Summary("default", 2, 1, 0, 3, 2), new Summary("staging", 1, 0, 0, 1, 1));
    }

    @Test
    void pagesContainEveryNamespaceOnce() {
        List<String> names = List.of("a", "a.b", "ab", "b");
        log.change(registry -> names.forEach(name -> registry.register(Fixtures.register(in(name)))));
        for (int size = 1; size <= names.size(); size++) {
            List<String> found = new ArrayList<>();
            String token = "";
            do {
                Page page = page(size, token);
                page.namespaces().forEach(each -> found.add(each.namespace()));
                token = page.nextPageToken();
            } while (!token.isEmpty());
            assertThat(found).as("pages of %s", size).isEqualTo(names);
        }
    }

    private Page page(int size, String token) {
        return list.page(
                        AuthFixtures.anonymous(Duration.ofSeconds(5)),
                        size,
                        token,
                        ReadConsistencyParameters.LINEARIZABLE)
                .join();
    }

    private static InstanceSpec in(String namespace) {
        return Fixtures.spec("orders/i-1").toBuilder()
                .key(InstanceKey.of(namespace, "orders", "i-1"))
                .build();
    }
}
