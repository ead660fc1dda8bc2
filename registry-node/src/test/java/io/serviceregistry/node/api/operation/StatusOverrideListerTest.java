package io.serviceregistry.node.api.operation;

import static io.serviceregistry.node.testkit.ErrorConditions.errorCode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.api.FixedConsensusView;
import io.serviceregistry.node.api.RecordingWrites;
import io.serviceregistry.node.api.message.RequestFields;
import io.serviceregistry.node.api.message.ResponseHeaderMapper;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.ZoneKey;
import io.serviceregistry.node.core.catalog.command.ClearOverride;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.protocol.grpc.GrpcApiFixture;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualReadiness;
import io.serviceregistry.proto.v1.ListOverridesRequest;
import io.serviceregistry.proto.v1.ListOverridesResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StatusOverrideListerTest {
    private static final String LONG = "a".repeat(255);
    private static final List<OverrideScope> SCOPES = List.of(
            OverrideScope.of(InstanceKey.of(LONG, LONG, LONG)),
            OverrideScope.of(InstanceKey.of("default", "orders", "i-1")),
            OverrideScope.of(InstanceKey.of("default", "payments", "i-1")),
            OverrideScope.of(new ServiceKey("default", "payments")),
            OverrideScope.of(new ServiceKey("other", "payments")),
            OverrideScope.of(new ZoneKey("default", "payments")),
            OverrideScope.of(new ZoneKey("other", "a")));

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final RecordingWrites log = new RecordingWrites();
    private final StatusOverrideLister list = new StatusOverrideLister(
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

    StatusOverrideListerTest() {
        SCOPES.forEach(
                scope -> log.change(registry -> registry.apply(Fixtures.override(scope, DeclaredInstanceStatus.DOWN))));
    }

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    @Test
    void pagesContainEveryOverrideOnceNarrowestFirst() {
        for (int size = 1; size <= SCOPES.size(); size++) {
            assertThat(all("", size)).as("pages of %s", size).isEqualTo(SCOPES);
        }
        assertThat(page("", 0, "").getNextPageToken()).isEmpty();
    }

    @Test
    void filtersByNamespace() {
        assertThat(all("other", 1)).containsExactly(SCOPES.get(4), SCOPES.get(6));
        assertThat(all("nowhere", 1)).isEmpty();
    }

    @Test
    void continuesAfterAnOverrideThatWasRemoved() {
        String token = page("", 4, "").getNextPageToken();
        log.change(registry -> registry.apply(new ClearOverride(SCOPES.get(3))));
        assertThat(scopes(page("", 1, token))).containsExactly(SCOPES.get(4));
    }

    @Test
    void rejectsATokenOfAnotherNamespace() {
        String token = page("", 1, "").getNextPageToken();
        assertThatThrownBy(() -> page("default", 1, token)).has(errorCode(ErrorCode.INVALID_PAGE_TOKEN));
    }

    private List<OverrideScope> all(String namespace, int size) {
        List<OverrideScope> found = new ArrayList<>();
        String token = "";
        do {
            ListOverridesResponse page = page(namespace, size, token);
            assertThat(page.getOverridesList()).hasSizeLessThanOrEqualTo(size);
            found.addAll(scopes(page));
            token = page.getNextPageToken();
        } while (!token.isEmpty());
        return found;
    }

    private ListOverridesResponse page(String namespace, int size, String token) {
        var request = ListOverridesRequest.newBuilder()
                .setNamespace(namespace)
                .setPageSize(size)
                .setPageToken(token)
                .build();
        return list.listOverrides(AuthFixtures.anonymous(Duration.ofSeconds(5)), request)
                .join()
                .get();
    }

    private static List<OverrideScope> scopes(ListOverridesResponse page) {
        return page.getOverridesList().stream()
                .map(each -> switch (each.getScopeCase()) {
                    case INSTANCE -> OverrideScope.of(RequestFields.key("instance", true, each.getInstance()));
                    case SERVICE ->
                        OverrideScope.of(new ServiceKey(
                                each.getService().getNamespace(),
                                each.getService().getService()));
                    case ZONE ->
                        OverrideScope.of(new ZoneKey(
                                each.getZone().getNamespace(), each.getZone().getZone()));
                    default -> throw new AssertionError(each);
                })
                .toList();
    }
}
