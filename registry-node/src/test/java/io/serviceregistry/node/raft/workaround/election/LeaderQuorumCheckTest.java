package io.serviceregistry.node.raft.workaround.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.ManualClock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaderQuorumCheckTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final ManualClock clock = new ManualClock();
    private final Map<String, Long> respondedAtNanos = new HashMap<>();
    private final LeaderQuorumCheck check = new LeaderQuorumCheck(this::leadership, () -> this.stepDowns++);
    private Set<String> voters = Set.of("n1", "n2", "n3");
    private Set<String> formerVoters = Set.of();
    private Set<String> lost = Set.of();
    private boolean leads = true;
    private int stepDowns;

    LeaderQuorumCheckTest() {
        List.of("n2", "n3", "n4", "n5").forEach(id -> respondedAtNanos.put(id, clock.monotonicNanos()));
    }

    @Test
    void stepsDownThreeChecksAfterTwoElectionTimeoutsAndRepeatsIt() {
        runSeconds(4);
        assertThat(stepDowns).isZero();

        runSeconds(1);
        assertThat(stepDowns).isOne();

        runSeconds(3);
        assertThat(stepDowns).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({
        "n1, n1, false",
        "n1 n2, n1, true",
        "n1 n2 n3, n3, false",
        "n1 n2 n3, n4 n5, true",
        "n1 n2 n3 n4, n2, true",
        "n1 n2 n3 n4, n2 n3, false",
        "n1 n2 n3 n4 n5, n2, true",
        "n1 n2 n3 n4 n5, n2 n5, false"
    })
    void needsMoreThanHalfOfTheVoters(String members, String responding, boolean stepsDown) {
        voters = Set.of(members.split(" "));

        runSeconds(10, responding.split(" "));

        assertThat(stepDowns > 0).isEqualTo(stepsDown);
    }

    @ParameterizedTest
    @CsvSource({"n2, true", "n4, true", "n2 n4, false"})
    void needsBothMajoritiesDuringAMembershipChange(String responding, boolean stepsDown) {
        formerVoters = Set.of("n1", "n4", "n5");

        runSeconds(10, responding.split(" "));

        assertThat(stepDowns > 0).isEqualTo(stepsDown);
    }

    @Test
    void aLeaderThatWasPausedFirstProcessesThePendingResponses() {
        for (int pause = 0; pause < 5; pause++) {
            clock.jump(Duration.ofMinutes(1));
            runSeconds(2);
            runSeconds(1, "n2");
        }

        assertThat(stepDowns).isZero();
    }

    @Test
    void aFollowerThatRespondsOnlyToHeartbeatsDoesNotCount() {
        lost = Set.of("n2");
        runSeconds(10, "n2", "n3");
        assertThat(stepDowns).isZero();

        runSeconds(5, "n2");
        assertThat(stepDowns).isOne();
    }

    @Test
    void aFollowerNeverStepsDown() {
        leads = false;

        runSeconds(60);

        assertThat(stepDowns).isZero();
    }

    private void runSeconds(int seconds, String... responding) {
        for (int i = 0; i < seconds; i++) {
            clock.advance(SECOND);
            for (String id : responding) {
                respondedAtNanos.put(id, clock.monotonicNanos());
            }
            check.run();
        }
    }

    private Optional<LeaderQuorumCheck.Leadership> leadership() {
        Map<String, Duration> silence = new HashMap<>();
        respondedAtNanos.forEach((id, nanos) -> silence.put(id, Duration.ofNanos(clock.monotonicNanos() - nanos)));
        return Optional.of(new LeaderQuorumCheck.Leadership(voters, formerVoters, silence, lost, SECOND))
                .filter(any -> leads);
    }
}
