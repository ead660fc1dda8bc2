package io.serviceregistry.node.api.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.api.RecordingWrites;
import io.serviceregistry.node.api.error.InvalidPageTokenException;
import io.serviceregistry.node.api.operation.StatusOverrideLister.Page;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.request.ReadConsistencyParameters.Level;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.ZoneKey;
import io.serviceregistry.node.core.catalog.command.ClearOverride;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.common.ServiceKey;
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
            new ConsistentViewProvider(
                    deadline -> CompletableFuture.completedFuture(log.views().current()),
                    log.views(),
                    OptionalLong::empty,
                    timer),
            AuthFixtures.open(new ManualReadiness()),
            Runnable::run);

    StatusOverrideListerTest() {
        log.change(registry -> registry.apply(new RaiseFeatureLevel(registry.term(), 2)));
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
        assertThat(page("", 0, "").nextPageToken()).isEmpty();
    }

    @Test
    void filtersByNamespace() {
        assertThat(all("other", 1)).containsExactly(SCOPES.get(4), SCOPES.get(6));
        assertThat(all("nowhere", 1)).isEmpty();
    }

    @Test
    void continuesAfterAnOverrideThatWasRemoved() {
        String token = page("", 4, "").nextPageToken();
        log.change(registry -> registry.apply(new ClearOverride(SCOPES.get(3))));
        assertThat(scopes(page("", 1, token))).containsExactly(SCOPES.get(4));
    }

    @Test
    void rejectsATokenOfAnotherNamespace() {
        String token = page("", 1, "").nextPageToken();
        assertThatThrownBy(() -> page("default", 1, token)).isInstanceOf(InvalidPageTokenException.class);
    }

    private List<OverrideScope> all(String namespace, int size) {
        List<OverrideScope> found = new ArrayList<>();
        String token = "";
        do {
            Page page = page(namespace, size, token);
            assertThat(page.overrides()).hasSizeLessThanOrEqualTo(size);
            found.addAll(scopes(page));
            token = page.nextPageToken();
        } while (!token.isEmpty());
        return found;
    }

    private Page page(String namespace, int size, String token) {
        return list.page(
                        AuthFixtures.anonymous(Duration.ofSeconds(5)),
                        namespace,
                        size,
                        token,
                        new ReadConsistencyParameters(Level.LINEARIZABLE, 0, 0))
                .join();
    }

    private static List<OverrideScope> scopes(Page page) {
        return page.overrides().stream().map(StatusOverride::scope).toList();
    }
}
