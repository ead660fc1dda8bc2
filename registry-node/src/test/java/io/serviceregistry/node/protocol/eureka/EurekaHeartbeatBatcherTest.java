package io.serviceregistry.node.protocol.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.HttpStatus;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.NoQuorumException;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class EurekaHeartbeatBatcherTest {
    private static final long TTL_MILLIS = 180_000;

    private final StateMachineDriver registry = StateMachineDriver.started();
    private final List<Runnable> windows = new ArrayList<>();
    private final Map<String, CompletableFuture<HttpStatus>> renewals = new HashMap<>();
    private OptionalLong ageMillis = OptionalLong.of(0);
    private final EurekaHeartbeatBatcher batches = new EurekaHeartbeatBatcher(
            () -> new AuthorizedReadView(new CatalogView(registry.image()), ageMillis, Permissions.NONE));

    EurekaHeartbeatBatcherTest() {
        List.of("a", "b", "c")
                .forEach(id -> registry.register(Fixtures.register(Fixtures.spec("orders/" + id, TTL_MILLIS, 0))));
    }

    @Test
    void sequentialHeartbeatsAreNotDelayed() {
        for (String id : List.of("a", "b")) {
            var result = heartbeat(id);
            renewals.get(id).complete(HttpStatus.OK);
            assertThat(result).isCompletedWithValue(HttpStatus.OK);
        }
        assertThat(windows).isEmpty();
    }

    @Test
    void concurrentHeartbeatsAreRenewedTogetherAndAcknowledgedAfterTheirCommit() {
        var results = List.of(heartbeat("a"), heartbeat("b"), heartbeat("c"));
        assertThat(renewals).containsOnlyKeys("a");
        assertThat(windows).hasSize(1);

        windows.get(0).run();
        assertThat(renewals).containsOnlyKeys("a", "b", "c");
        assertThat(results).noneMatch(CompletableFuture::isDone);

        renewals.get("b").complete(HttpStatus.OK);
        renewals.get("c").completeExceptionally(new NoQuorumException("alone"));
        assertThat(results.get(1)).isCompletedWithValue(HttpStatus.OK);
        assertThat(results.get(2)).isCompletedExceptionally();
    }

    @Test
    void aLeaseThatCouldExpireSoonDoesNotWait() {
        var unused = heartbeat("a");
        ageMillis = OptionalLong.empty();
        unused = heartbeat("b");
        ageMillis = OptionalLong.of(1_000);
        registry.advance(TTL_MILLIS - EurekaHeartbeatBatcher.MIN_REMAINING.toMillis());
        unused = heartbeat("c");

        assertThat(renewals).containsOnlyKeys("a", "b", "c");
    }

    @Test
    void aFullBatchDoesNotWait() {
        var unused = heartbeat("a");
        for (int i = 0; i < EurekaHeartbeatBatcher.MAX_BATCH; i++) {
            assertThat(renewals).containsOnlyKeys("a");
            unused = heartbeat("b");
        }
        assertThat(renewals).containsOnlyKeys("a", "b");
    }

    @Test
    void aCancelFollowsTheWaitingHeartbeatOfItsInstance() {
        var unused = List.of(heartbeat("a"), heartbeat("b"));
        assertThat(batches.flush(Fixtures.key("orders/c"))).isCompleted();
        assertThat(renewals).containsOnlyKeys("a");

        var flushed = batches.flush(Fixtures.key("orders/b"));
        assertThat(flushed).isNotDone();
        renewals.get("b").completeExceptionally(new NoQuorumException("alone"));
        assertThat(flushed).isCompleted();
    }

    private CompletableFuture<HttpStatus> heartbeat(String id) {
        Instance instance = registry.instance("orders/" + id).instance();
        return batches.policyFor(instance.key(), windows::add)
                .renew(instance, () -> renewals.computeIfAbsent(id, first -> new CompletableFuture<>()));
    }
}
