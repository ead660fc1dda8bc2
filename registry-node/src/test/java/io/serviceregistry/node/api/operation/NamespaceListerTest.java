package io.serviceregistry.node.api.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.serviceregistry.node.api.FixedConsensusView;
import io.serviceregistry.node.api.RecordingWrites;
import io.serviceregistry.node.api.message.ResponseHeaderMapper;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.protocol.grpc.GrpcApiFixture;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualReadiness;
import io.serviceregistry.proto.v1.ListNamespacesRequest;
import io.serviceregistry.proto.v1.ListNamespacesResponse;
import io.serviceregistry.proto.v1.NamespaceSummary;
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
            new AuthorizedCatalogReader(
                    new ConsistentViewProvider(
                            deadline -> CompletableFuture.completedFuture(
                                    log.views().current()),
                            log.views(),
                            OptionalLong::empty,
                            timer),
                    AuthFixtures.open(new ManualReadiness())),
            new ResponseHeaderMapper(GrpcApiFixture.CLUSTER, FixedConsensusView.leader("n1"), () -> 0));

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
        assertThat(page(0, "").getNamespacesList())
                .extracting(
                        NamespaceSummary::getNamespace,
                        NamespaceSummary::getServices,
                        NamespaceSummary::getImpairedServices,
                        NamespaceSummary::getHeldServices,
                        NamespaceSummary::getTotal,
                        NamespaceSummary::getHealthy)
                .containsExactly(tuple("default", 2, 1, 0, 3, 2), tuple("staging", 1, 0, 0, 1, 1));
    }

    @Test
    void pagesContainEveryNamespaceOnce() {
        List<String> names = List.of("a", "a.b", "ab", "b");
        log.change(registry -> names.forEach(name -> registry.register(Fixtures.register(in(name)))));
        for (int size = 1; size <= names.size(); size++) {
            List<String> found = new ArrayList<>();
            String token = "";
            do {
                ListNamespacesResponse page = page(size, token);
                page.getNamespacesList().forEach(each -> found.add(each.getNamespace()));
                token = page.getNextPageToken();
            } while (!token.isEmpty());
            assertThat(found).as("pages of %s", size).isEqualTo(names);
        }
    }

    private ListNamespacesResponse page(int size, String token) {
        var request = ListNamespacesRequest.newBuilder()
                .setPageSize(size)
                .setPageToken(token)
                .build();
        return list.listNamespaces(AuthFixtures.anonymous(Duration.ofSeconds(5)), request)
                .join()
                .get();
    }

    private static InstanceSpec in(String namespace) {
        return Fixtures.spec("orders/i-1").toBuilder()
                .key(InstanceKey.of(namespace, "orders", "i-1"))
                .build();
    }
}
