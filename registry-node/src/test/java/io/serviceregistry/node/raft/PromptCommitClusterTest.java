package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.raft.workaround.election.AppendVoteOrderGuard;
import io.serviceregistry.node.testkit.Fixtures;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that followers of an idle cluster apply committed entries immediately, without waiting for the next heartbeat. */
class PromptCommitClusterTest {
    /** Heartbeats are sent at half this interval. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(120);

    private static final Duration LESS_THAN_A_HEARTBEAT = Duration.ofSeconds(30);
    private static final Duration MAX_WAIT = Duration.ofMinutes(2);
    private static final int POLLS_PER_ELECTION = 200;

    @TempDir
    private Path directory;

    private final Queue<AppendEntriesRequestProto> heartbeats = new ConcurrentLinkedQueue<>();

    @Test
    void followersApplyTheLastWriteBeforeTheNextHeartbeat() {
        TestRaftGroupConfig members = new TestRaftGroupConfig(directory, 3);
        try (TestRaftMember n3 = start(members, "n3", ELECTION_TIMEOUT);
                TestRaftMember n2 = start(members, "n2", ELECTION_TIMEOUT);
                TestRaftMember n1 = startLeader(members)) {
            IntStream.rangeClosed(1, 5).mapToObj(i -> "payments/i" + i).forEach(written -> {
                assertThat(n1.propose(Fixtures.register(written))).succeedsWithin(LESS_THAN_A_HEARTBEAT);
                await().atMost(LESS_THAN_A_HEARTBEAT)
                        .untilAsserted(() -> assertThat(List.of(n2, n3))
                                .allSatisfy(follower -> assertThat(follower.hasInstance(written))
                                        .isTrue()));
            });
        }
    }

    @Test
    void sendsNoHeartbeatWithoutACommitIndexUnderLoad() {
        TestRaftGroupConfig members = new TestRaftGroupConfig(directory, 3);
        try (TestRaftMember n3 = start(members, "n3", ELECTION_TIMEOUT);
                TestRaftMember n2 = start(members, "n2", ELECTION_TIMEOUT);
                TestRaftMember n1 = startLeader(members)) {
            assertThat(n1.propose(Fixtures.register("payments/first"))).succeedsWithin(LESS_THAN_A_HEARTBEAT);
            await().atMost(LESS_THAN_A_HEARTBEAT)
                    .until(() -> n2.hasInstance("payments/first") && n3.hasInstance("payments/first"));
            heartbeats.clear();

            CompletableFuture<?>[] written = IntStream.range(0, 100)
                    .mapToObj(i -> n1.propose(Fixtures.register("payments/i" + i)))
                    .toArray(CompletableFuture<?>[]::new);
            assertThat(CompletableFuture.allOf(written)).succeedsWithin(LESS_THAN_A_HEARTBEAT);
            await().atMost(LESS_THAN_A_HEARTBEAT)
                    .until(() -> n2.hasInstance("payments/i99") && n3.hasInstance("payments/i99"));
        }
        assertThat(heartbeats)
                .extracting(AppendEntriesRequestProto::getLeaderCommit)
                .doesNotContain(0L);
    }

    /** Starts n1 with a short first election timeout, and restarts it if the others were too slow to vote. */
    private TestRaftMember startLeader(TestRaftGroupConfig members) {
        TestRaftMember[] n1 = {start(members, "n1", Duration.ofMillis(200))};
        AtomicInteger polls = new AtomicInteger();
        await().atMost(MAX_WAIT).pollInterval(Duration.ofMillis(50)).until(() -> {
            if (polls.incrementAndGet() % POLLS_PER_ELECTION == 0 && !n1[0].isReadyLeader()) {
                n1[0].close();
                n1[0] = start(members, "n1", Duration.ofMillis(200));
            }
            return n1[0].isReadyLeader();
        });
        return n1[0];
    }

    private TestRaftMember start(TestRaftGroupConfig members, String id, Duration firstElection) {
        RaftSettings settings = members.settings(id, ELECTION_TIMEOUT, ELECTION_TIMEOUT.plusSeconds(1));
        RaftProperties properties = RatisProperties.of(settings);
        Rpc.setFirstElectionTimeoutMin(properties, millis(firstElection));
        Rpc.setFirstElectionTimeoutMax(properties, millis(firstElection.plusMillis(100)));
        return new TestRaftMember(
                settings, settings.members(), List.of(new AppendVoteOrderGuard(), new HeartbeatRecorder()), properties);
    }

    private static TimeDuration millis(Duration duration) {
        return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Records incoming heartbeats. */
    private final class HeartbeatRecorder implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
                @Override
                public void onMessage(Q message) {
                    if (message instanceof AppendEntriesRequestProto append && append.getEntriesCount() == 0) {
                        heartbeats.add(append);
                    }
                    super.onMessage(message);
                }
            };
        }
    }
}
