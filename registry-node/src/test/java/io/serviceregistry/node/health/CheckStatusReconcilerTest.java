package io.serviceregistry.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.checks.HealthCheckEngine;
import io.serviceregistry.checks.ProbeResult;
import io.serviceregistry.node.testkit.ManualClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CheckStatusReconcilerTest {
    private static final ProbeResult GOOD = ProbeResult.passing("HTTP 200");
    private static final ProbeResult BAD = ProbeResult.critical("HTTP 503");

    private final ManualClock clock = new ManualClock();
    private final List<ProbeResult> reported = new ArrayList<>();
    private final Queue<CompletableFuture<ProbeResult>> confirmations = new ArrayDeque<>();
    private final Queue<CheckStatusReconciler> toRetry = new ArrayDeque<>();
    private final CheckStatusReconciler check =
            new CheckStatusReconciler(HealthCheckFixtures.check(1), new FakeClusterAccess(), clock);
    private ProbeResult logged = GOOD;

    @Test
    void reportsOnlyStatusChanges() {
        check.onResult(ProbeResult.passing("HTTP 204"));
        failWithSecondResults(BAD, BAD);
        check.onResult(GOOD);
        check.onResult(GOOD);
        assertThat(reported).containsExactly(BAD, GOOD);
    }

    @Test
    void keepsTheStatusAndRetriesIfConfirmationFails() {
        check.onResult(BAD);
        confirmations.remove().cancel(false);
        assertThat(reported).isEmpty();
        toRetry.remove().reconcile();
        confirmations.remove().complete(BAD);
        assertThat(reported).containsExactly(BAD);
    }

    @Test
    void acceptsItsOwnFailureIfNoNodeConfirmsItForTooLong() {
        failWithSecondResults(GOOD);
        clock.advance(HealthCheckEngine.MAX_RESULT_AGE);
        failWithoutConfirmation();
        check.onResult(GOOD);
        clock.advance(HealthCheckEngine.MAX_RESULT_AGE);
        failWithoutConfirmation();
        assertThat(reported)
                .as("each response and each success restarts the time")
                .isEmpty();

        clock.advance(HealthCheckEngine.MAX_RESULT_AGE);
        failWithoutConfirmation();
        check.onResult(GOOD);

        assertThat(reported).containsExactly(BAD, GOOD);
    }

    @Test
    void appliesThresholdsToConfirmationsIfTheOwnerIsPartitioned() {
        failWithSecondResults(GOOD, BAD, BAD, GOOD, BAD, BAD);
        assertThat(reported).isEmpty();
        failWithSecondResults(BAD, GOOD);
        assertThat(reported).containsExactly(BAD);
        failWithSecondResults(GOOD);
        assertThat(reported).containsExactly(BAD, GOOD);
    }

    @Test
    void ignoresAConfirmationAfterTheCheckPassesOrStops() {
        check.onResult(BAD);
        check.onResult(GOOD);
        confirmations.remove().complete(BAD);
        check.onResult(BAD);
        check.stop();
        confirmations.remove().complete(BAD);
        assertThat(reported).isEmpty();
    }

    @Test
    void aRecoveryDoesNotWaitForAQueuedConfirmation() {
        logged = BAD;
        check.onResult(BAD);
        check.onResult(GOOD);
        assertThat(reported).containsExactly(GOOD);
        confirmations.remove().complete(BAD);
        assertThat(reported).containsExactly(GOOD);
    }

    @Test
    void updatesTheOutputOfACriticalCheckAtMostOnceAMinute() {
        ProbeResult other = ProbeResult.critical("HTTP 404");
        logged = ProbeResult.critical("");
        failWithSecondResults(BAD, other);
        assertThat(reported).containsExactly(BAD);
        clock.advance(CheckStatusReconciler.OUTPUT_UPDATE_INTERVAL);
        failWithSecondResults(other);
        assertThat(reported).containsExactly(BAD, other);
    }

    private void failWithoutConfirmation() {
        check.onResult(BAD);
        confirmations.remove().cancel(false);
    }

    private void failWithSecondResults(ProbeResult... secondOpinions) {
        for (ProbeResult second : secondOpinions) {
            check.onResult(BAD);
            confirmations.remove().complete(second);
        }
    }

    private final class FakeClusterAccess implements CheckStatusReconciler.ClusterAccess {
        @Override
        public Optional<ProbeResult> findReplicated(HealthCheckDefinition probed) {
            return Optional.of(logged);
        }

        @Override
        public CompletableFuture<ProbeResult> confirm(HealthCheckDefinition probed, ProbeResult own, boolean urgent) {
            CompletableFuture<ProbeResult> confirmation = new CompletableFuture<>();
            confirmations.add(confirmation);
            return confirmation;
        }

        @Override
        public CompletableFuture<?> report(HealthCheckDefinition probed, ProbeResult finding) {
            reported.add(finding);
            logged = finding;
            return CompletableFuture.completedFuture(finding);
        }

        @Override
        public void retryLater(CheckStatusReconciler owned) {
            toRetry.add(owned);
        }
    }
}
