package io.serviceregistry.node.api.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.LogCapture;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualConsensus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LeaderLossLoggerTest {
    private final ManualClock clock = new ManualClock();
    private final ManualConsensus consensus = new ManualConsensus("n1", "n1", "n2", "n3");
    private final List<String> unresponsive = new ArrayList<>();
    private Optional<String> details = Optional.empty();
    private final LogCapture log = new LogCapture(LeaderLossLogger.class.getName());
    private final LeaderLossLogger logger =
            new LeaderLossLogger(consensus, () -> unresponsive, () -> details, Duration.ofSeconds(6), clock);

    @AfterEach
    void stopCapturing() {
        log.close();
    }

    @Test
    void ordinaryElectionsAreNotLoggedHoweverManyThereAre() {
        for (int term = 1; term <= 3; term++) {
            consensus.becomeFollower(null, term);
            pass(6);
            consensus.becomeFollower("n2", term);
            pass(1);
        }

        assertThat(log.lines).isEmpty();
    }

    @Test
    void eachOutageHasOneWarningAndOneLineAtItsEnd() {
        consensus.becomeLeader(1);
        pass(1);
        consensus.becomeFollower(null, 1);
        unresponsive.addAll(List.of("n2", "n3"));
        pass(50);
        consensus.becomeFollower("n2", 1);
        pass(50);
        unresponsive.clear();
        consensus.becomeFollower(null, 1);
        pass(7);
        consensus.becomeLeader(2);
        pass(50);

        String warning = "This node has had no leader for 6 s, so its writes and linearizable reads fail. ";
        assertThat(log.lines)
                .containsExactly(
                        warning
                                + "These voters do not respond: n2, n3. Start them, or check the network and the certificates",
                        "This node has a leader again after 50 s: n2",
                        warning
                                + "All voters respond on their peer ports: check their logs, and the network between their Raft ports",
                        "This node has a leader again after 7 s: n1");
    }

    @Test
    void aStartingNodeWaitsLongerAndThenReportsWhatItKnows() {
        details = Optional.of("n2 has the cluster.id west");
        pass(30);
        assertThat(log.lines).isEmpty();

        pass(1);

        assertThat(log.lines)
                .singleElement()
                .asString()
                .contains("no leader for 30 s")
                .endsWith(". Details: n2 has the cluster.id west");
    }

    @Test
    void aNodeThatIsStoppingDoesNotWarn() {
        consensus.close();
        pass(50);

        assertThat(log.lines).isEmpty();
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            logger.tick();
            clock.advance(Duration.ofSeconds(1));
        }
    }
}
