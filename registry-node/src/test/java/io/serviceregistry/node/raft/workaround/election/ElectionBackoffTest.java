package io.serviceregistry.node.raft.workaround.election;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Test;

class ElectionBackoffTest {
    private final RaftProperties properties = timeouts();
    private boolean candidate = true;
    private long appliedTerm = 1;
    private final ElectionBackoff backoff = new ElectionBackoff(properties, () -> candidate, () -> appliedTerm);

    @Test
    void roundsDoubleFromTheThirdTermUpToALimit() {
        List<Integer> rounds = new ArrayList<>();
        for (int term = 2; term < 100; term++) {
            backoff.onVoteWritten(term, Duration.ZERO);
            rounds.add(backoff.minRpcTimeoutMs());
        }

        assertThat(rounds)
                .startsWith(500, 500, 1_500, 2_500, 4_500, 8_500, 10_500)
                .endsWith(10_500);
    }

    @Test
    void aSlowVoteExtendsTheFirstRoundButNotTheHeartbeatInterval() {
        backoff.onVoteWritten(2, Duration.ofSeconds(1));
        assertThat(backoff.minRpcTimeoutMs()).isEqualTo(3_500);
        assertThat(Rpc.firstElectionTimeoutMin(properties)).isEqualTo(backoff.minRpcTimeout());

        candidate = false;
        assertThat(backoff.minRpcTimeoutMs()).isEqualTo(500);
        assertThat(backoff.maxRpcTimeoutMs()).isEqualTo(7_000);
    }

    @Test
    void theExtensionEndsWithAnAppliedEntryOfTheTermButNotDuringACandidacy() {
        backoff.onVoteWritten(2, Duration.ofSeconds(1));
        appliedTerm = 2;
        assertThat(backoff.maxRpcTimeoutMs()).isEqualTo(7_000);

        candidate = false;
        assertThat(backoff.maxRpcTimeoutMs()).isEqualTo(1_000);
    }

    private static RaftProperties timeouts() {
        RaftProperties timeouts = new RaftProperties();
        Rpc.setTimeoutMin(timeouts, TimeDuration.valueOf(500, TimeUnit.MILLISECONDS));
        Rpc.setTimeoutMax(timeouts, TimeDuration.valueOf(1_000, TimeUnit.MILLISECONDS));
        return timeouts;
    }
}
