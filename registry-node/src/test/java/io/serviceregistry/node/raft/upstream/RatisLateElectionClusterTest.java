package io.serviceregistry.node.raft.upstream;

import static io.serviceregistry.node.raft.upstream.PlainRatisServer.eventually;
import static io.serviceregistry.node.raft.upstream.PlainRatisServer.fixed;
import static io.serviceregistry.node.raft.upstream.PlainRatisServer.from;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.LongForm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A follower needs up to twice the maximum election timeout to detect a dead leader.
 *
 * <p><b>Version.</b> Ratis 3.3.1.
 *
 * <p><b>Steps.</b> Set the minimum and maximum election timeouts to 1 s. Send heartbeats during the first 0.2 s of the follower's timer,
 * then stop.
 *
 * <p><b>Expected.</b> The follower starts an election 1 s after the last heartbeat.
 *
 * <p><b>Actual.</b> It starts one after about 1.8 s.
 *
 * <p><b>Consequence.</b> Failover takes up to twice as long as configured. Halving the timeout to compensate also halves the pause that a
 * live leader is sure to survive.
 *
 * <p><b>Cause.</b> {@code FollowerState.runImpl} sleeps for a whole timeout. If a request arrived meanwhile, it sleeps for another whole
 * timeout, regardless of how long ago that was.
 *
 * <p><b>Suggested fix.</b> Sleep only until {@code lastRpcTime} plus the timeout.
 *
 * <p><b>Note.</b> The timer has no replaceable clock, and a pause of the JVM shifts its phase. So each test asserts that a detection time
 * occurs among a few samples; normally it is the first.
 */
@LongForm
class RatisLateElectionClusterTest {

    private static final long TIMEOUT_MILLIS = 1_000;
    private static final int MAX_SAMPLES = 5;
    private static final Predicate<Long> LATE = millis -> millis > TIMEOUT_MILLIS * 3 / 2;

    @TempDir
    private Path directory;

    @Test
    void aFailureEarlyInTheTimerPeriodIsDetectedLate() throws IOException {
        assertThat(sampleUntil(LATE, TIMEOUT_MILLIS / 5))
                .as(fixed("FastElectionTrigger and ElectionTimer"))
                .anyMatch(LATE);
    }

    @Test
    void controlAFailureNearTheEndOfThePeriodIsDetectedPromptly() throws IOException {
        assertThat(sampleUntil(LATE.negate(), TIMEOUT_MILLIS * 4 / 5)).anyMatch(LATE.negate());
    }

    private List<Long> sampleUntil(Predicate<Long> condition, long leaderLifetimeMillis) throws IOException {
        List<Long> samples = new ArrayList<>();
        while (samples.size() < MAX_SAMPLES && samples.stream().noneMatch(condition)) {
            samples.add(detectionMillis(leaderLifetimeMillis));
        }
        return samples;
    }

    private long detectionMillis(long leaderLifetimeMillis) throws IOException {
        Path storage = Files.createTempDirectory(directory, "n1");
        try (var n1 = new PlainRatisServer(storage, new BaseStateMachine(), RatisLateElectionClusterTest::configure)) {
            // A vote restarts the timer, so its phase does not depend on how long the server took to start.
            long electedNanos = System.nanoTime();
            n1.server()
                    .requestVote(RequestVoteRequestProto.newBuilder()
                            .setServerRequest(from("n2"))
                            .setCandidateTerm(1)
                            .build());
            eventually("n2 sends its last heartbeat", () -> {
                n1.append(1);
                return millisSince(electedNanos) >= leaderLifetimeMillis;
            });
            long failedNanos = System.nanoTime();
            eventually("n1 starts an election", () -> n1.division().getInfo().getLeaderId() == null);
            return millisSince(failedNanos);
        }
    }

    private static void configure(RaftProperties properties) {
        TimeDuration timeout = TimeDuration.valueOf(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, timeout);
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, timeout);
    }

    private static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }
}
