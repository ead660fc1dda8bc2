package io.serviceregistry.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualConsensus;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how the leader n1, which allows 200 bytes, derives the limit from the voters. */
class DataLimitProposerTest {
    private final ManualClock clock = new ManualClock();
    private final ManualConsensus consensus = new ManualConsensus("n1", "n1", "n2", "n3");
    private final StateMachineDriver registry = StateMachineDriver.started();
    private final Map<String, Long> responding = new HashMap<>();
    private final DataLimitProposer proposer = new DataLimitProposer(200, consensus, this::query, clock);

    @BeforeEach
    void lead() {
        proposer.beginTerm(registry.term(), this::view);
    }

    @Test
    void followsTheSmallestVoterInBothDirections() {
        assertThat(limitAfterPoll()).isEqualTo(200);
        responding.putAll(Map.of("n2", 100L, "n3", 150L));
        assertThat(limitAfterPoll()).isEqualTo(100);
        responding.put("n2", 300L);
        assertThat(limitAfterPoll()).isEqualTo(150);
        assertThat(proposer.dueCommands(view(), 0)).isEmpty();
    }

    @Test
    void aNewLeaderDoesNotRaiseTheLimitWhileAVoterIsUnknown() {
        responding.putAll(Map.of("n2", 100L, "n3", 300L));
        limitAfterPoll();
        responding.put("n2", 0L);
        lead();
        assertThat(limitAfterPoll()).isEqualTo(100);
        responding.remove("n2");
        assertThat(limitAfterPoll()).isEqualTo(100);
        responding.put("n2", 300L);
        assertThat(limitAfterPoll()).isEqualTo(200);
    }

    private long limitAfterPoll() {
        clock.advance(Duration.ofNanos(DataLimitProposer.POLL_NANOS));
        proposer.dueCommands(view(), 0).forEach(registry::apply);
        return registry.image().quotas().maxBytes();
    }

    private CompletableFuture<Long> query(String node) {
        return responding.containsKey(node)
                ? CompletableFuture.completedFuture(responding.get(node))
                : CompletableFuture.failedFuture(new IOException("unreachable"));
    }

    private CatalogView view() {
        return new CatalogView(registry.image());
    }
}
