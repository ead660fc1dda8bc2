package io.serviceregistry.node.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualScheduler;
import io.serviceregistry.proto.v1.StatusResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class CoalescedPeerStatusTest {

    private final ManualClock clock = new ManualClock();
    private final List<CompletableFuture<StatusResponse>> sent = new ArrayList<>();
    private final CoalescedPeerStatus peers = new CoalescedPeerStatus(
            (nodeId, timeout) -> {
                sent.add(new CompletableFuture<>());
                return sent.get(sent.size() - 1);
            },
            new ManualScheduler(clock),
            Runnable::run);

    @Test
    void callersShareTheNextRequestButNeverAnEarlierOne() {
        var first = status("n2");
        var later = List.of(status("n2"), status("n2"));
        sent.get(0).completeExceptionally(new TimeoutException());
        assertThat(first).isDone();
        assertThat(later).noneMatch(CompletableFuture::isDone);

        clock.advance(CoalescedPeerStatus.MIN_INTERVAL);
        sent.get(1).completeExceptionally(new TimeoutException());

        assertThat(sent).hasSize(2);
        assertThat(later).allMatch(CompletableFuture::isCompletedExceptionally);
    }

    @Test
    void anOccasionalCallerDoesNotWait() {
        assertThat(status("n2")).isSameAs(sent.get(0));
        assertThat(status("n3")).isSameAs(sent.get(1));
        clock.advance(CoalescedPeerStatus.MIN_INTERVAL);
        assertThat(status("n2")).isSameAs(sent.get(2));
    }

    private CompletableFuture<StatusResponse> status(String nodeId) {
        return peers.statusOf(nodeId, Duration.ofSeconds(1));
    }
}
