package io.serviceregistry.node.api.operation;

import static io.serviceregistry.node.testkit.RemoteSamples.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.mirror.LinkFailure;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RemoteLinkCheckerTest {
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final CompletableFuture<Optional<LinkFailure>> pending = new CompletableFuture<>();
    private final RemoteLinkChecker checker = new RemoteLinkChecker(remote -> pending, move -> pending, timer);

    @AfterEach
    void stopTheTimer() {
        timer.shutdownNow();
    }

    @Test
    void aCheckThatTimesOutCountsAgainstTheLimitUntilItEnds() {
        for (int i = 0; i < RemoteLinkChecker.MAX_CHECKS; i++) {
            assertThat(checker.check(WEST, Duration.ZERO).join())
                    .map(LinkFailure::kind)
                    .contains(LinkFailure.Kind.UNREACHABLE);
        }
        assertThat(checker.check(WEST, Duration.ZERO)).isCompletedExceptionally();

        pending.complete(Optional.empty());

        assertThat(checker.check(WEST, Duration.ofMinutes(1))).isCompletedWithValue(Optional.empty());
    }
}
