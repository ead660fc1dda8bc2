package io.serviceregistry.node.raft.workaround.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ElectionEligibilityTest {
    private record PauseRequest(boolean pause, CompletableFuture<Void> response) {}

    private final ManualClock clock = new ManualClock();
    private final List<PauseRequest> requests = new ArrayList<>();
    private final ElectionEligibility candidacy = new ElectionEligibility(
            pause -> {
                PauseRequest one = new PauseRequest(pause, new CompletableFuture<>());
                requests.add(one);
                return one.response();
            },
            new ManualScheduler(clock));

    @Test
    void resumesElectionsWhenEnabledAgain() {
        candidacy.setEligible(false);
        response(0);
        candidacy.setEligible(false);
        assertThat(requests).extracting(PauseRequest::pause).containsExactly(true);

        candidacy.setEligible(true);
        assertThat(requests).extracting(PauseRequest::pause).containsExactly(true, false);
    }

    @Test
    void retriesUntilRatisAccepts() {
        candidacy.setEligible(false);
        requests.get(0).response().completeExceptionally(new IllegalStateException("starting"));
        clock.advance(Duration.ofMillis(ElectionEligibility.RETRY_MILLIS));
        response(1);
        clock.advance(Duration.ofMinutes(1));

        assertThat(requests).extracting(PauseRequest::pause).containsExactly(true, true);
    }

    @Test
    void appliesAChangeMadeWhileARequestIsPending() {
        candidacy.setEligible(false);
        candidacy.setEligible(true);
        response(0);

        assertThat(requests).extracting(PauseRequest::pause).containsExactly(true, false);
    }

    private void response(int index) {
        requests.get(index).response().complete(null);
    }
}
