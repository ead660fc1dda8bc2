package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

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
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int LOOKS_AT_AN_ELECTION = 200;

    @TempDir
    private Path directory;

    private final Queue<AppendEntriesRequestProto> heartbeats = new ConcurrentLinkedQueue<>();

    @Test
    void theLastWriteReachesTheFollowersWithoutAnother() {
        RaftMembers members = new RaftMembers(directory, 3);
        try (RaftMember n3 = start(members, "n3", ELECTION_TIMEOUT);
                RaftMember n2 = start(members, "n2", ELECTION_TIMEOUT);
                RaftMember n1 = startLeader(members)) {
            IntStream.rangeClosed(1, 5).mapToObj(i -> "payments/i" + i).forEach(written -> {
                assertThat(n1.propose(Fixtures.register(written))).succeedsWithin(LESS_THAN_A_HEARTBEAT);
                await().atMost(LESS_THAN_A_HEARTBEAT)
                        .untilAsserted(() -> assertThat(List.of(n2, n3))
                                .allSatisfy(follower ->
                                        assertThat(follower.knows(written)).isTrue()));
            });
        }
    }

    @Test
    void underLoadNoHeartbeatIsSentThatSaysNothing() {
        RaftMembers members = new RaftMembers(directory, 3);
        try (RaftMember n3 = start(members, "n3", ELECTION_TIMEOUT);
                RaftMember n2 = start(members, "n2", ELECTION_TIMEOUT);
                RaftMember n1 = startLeader(members)) {
            assertThat(n1.propose(Fixtures.register("payments/first"))).succeedsWithin(LESS_THAN_A_HEARTBEAT);
            await().atMost(LESS_THAN_A_HEARTBEAT).until(() -> n2.knows("payments/first") && n3.knows("payments/first"));
            heartbeats.clear();

            CompletableFuture<?>[] written = IntStream.range(0, 100)
                    .mapToObj(i -> n1.propose(Fixtures.register("payments/i" + i)))
                    .toArray(CompletableFuture<?>[]::new);
            assertThat(CompletableFuture.allOf(written)).succeedsWithin(LESS_THAN_A_HEARTBEAT);
            await().atMost(LESS_THAN_A_HEARTBEAT).until(() -> n2.knows("payments/i99") && n3.knows("payments/i99"));
        }
        assertThat(heartbeats)
                .extracting(AppendEntriesRequestProto::getLeaderCommit)
                .doesNotContain(0L);
    }

    /** Starts n1 with a short first election timeout, and restarts it if the others were too slow to vote. */
    private RaftMember startLeader(RaftMembers members) {
        RaftMember[] n1 = {start(members, "n1", Duration.ofMillis(200))};
        AtomicInteger looks = new AtomicInteger();
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(50)).until(() -> {
            if (looks.incrementAndGet() % LOOKS_AT_AN_ELECTION == 0 && !n1[0].leads()) {
                n1[0].close();
                n1[0] = start(members, "n1", Duration.ofMillis(200));
            }
            return n1[0].leads();
        });
        return n1[0];
    }

    private RaftMember start(RaftMembers members, String id, Duration firstElection) {
        RaftSettings settings = members.settings(id, ELECTION_TIMEOUT, ELECTION_TIMEOUT.plusSeconds(1));
        RaftProperties properties = RatisProperties.of(settings);
        Rpc.setFirstElectionTimeoutMin(properties, millis(firstElection));
        Rpc.setFirstElectionTimeoutMax(properties, millis(firstElection.plusMillis(100)));
        return new RaftMember(
                settings, settings.members(), List.of(new TermOrderGuard(), new Heartbeats()), properties);
    }

    private static TimeDuration millis(Duration duration) {
        return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Records incoming heartbeats. */
    private final class Heartbeats implements ServerInterceptor {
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
