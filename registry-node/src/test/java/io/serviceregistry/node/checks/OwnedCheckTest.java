package io.serviceregistry.node.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.checks.Finding;
import io.serviceregistry.node.testkit.ManualClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class OwnedCheckTest {
    private static final Finding GOOD = Finding.passing("HTTP 200");
    private static final Finding BAD = Finding.critical("HTTP 503");

    private final ManualClock clock = new ManualClock();
    private final List<Finding> reported = new ArrayList<>();
    private final Queue<CompletableFuture<Finding>> questions = new ArrayDeque<>();
    private final Queue<OwnedCheck> unsettled = new ArrayDeque<>();
    private final OwnedCheck check = new OwnedCheck(Probed.check(1), new ManualSurroundings(), clock);
    private Finding logged = GOOD;

    @Test
    void onlyChangesGoThroughTheLog() {
        check.found(Finding.passing("HTTP 204"));
        failsAndHears(BAD, BAD);
        check.found(GOOD);
        check.found(GOOD);
        assertThat(reported).containsExactly(BAD, GOOD);
    }

    @Test
    void withoutASecondOpinionNothingChangesAndItIsAskedForAgain() {
        check.found(BAD);
        questions.remove().cancel(false);
        assertThat(reported).isEmpty();
        unsettled.remove().settle();
        questions.remove().complete(BAD);
        assertThat(reported).containsExactly(BAD);
    }

    @Test
    void forAnOwnerThatIsCutOffTheThresholdsCountSecondOpinions() {
        failsAndHears(GOOD, BAD, BAD, GOOD, BAD, BAD);
        assertThat(reported).isEmpty();
        failsAndHears(BAD, GOOD);
        assertThat(reported).containsExactly(BAD);
        failsAndHears(GOOD);
        assertThat(reported).containsExactly(BAD, GOOD);
    }

    @Test
    void aConfirmationIsDroppedOnceTheCheckHasPassedOrIsGivenUp() {
        check.found(BAD);
        check.found(GOOD);
        questions.remove().complete(BAD);
        check.found(BAD);
        check.giveUp();
        questions.remove().complete(BAD);
        assertThat(reported).isEmpty();
    }

    @Test
    void aCheckThatBeginsCriticalSaysWhyAndANewReasonOnceAMinute() {
        Finding other = Finding.critical("HTTP 404");
        logged = Finding.critical("");
        failsAndHears(BAD, other);
        assertThat(reported).containsExactly(BAD);
        clock.advance(OwnedCheck.NEW_REASON_AFTER);
        failsAndHears(other);
        assertThat(reported).containsExactly(BAD, other);
    }

    private void failsAndHears(Finding... secondOpinions) {
        for (Finding second : secondOpinions) {
            check.found(BAD);
            questions.remove().complete(second);
        }
    }

    private final class ManualSurroundings implements OwnedCheck.Surroundings {
        @Override
        public Optional<Finding> findLogged(ProbedCheck probed) {
            return Optional.of(logged);
        }

        @Override
        public CompletableFuture<Finding> secondOpinion(ProbedCheck probed, Finding own, boolean urgent) {
            CompletableFuture<Finding> question = new CompletableFuture<>();
            questions.add(question);
            return question;
        }

        @Override
        public CompletableFuture<?> report(ProbedCheck probed, Finding finding) {
            reported.add(finding);
            logged = finding;
            return CompletableFuture.completedFuture(finding);
        }

        @Override
        public void tryAgain(OwnedCheck owned) {
            unsettled.add(owned);
        }
    }
}
