package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.node.testkit.ManualPeers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that two of three members keep committing after the acknowledgements of all entries in flight were lost, as with a broken
 * connection.
 */
class LostAcknowledgementsClusterTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final int IN_FLIGHT = 4;

    private final AtomicReference<Duration> nextDelay = new AtomicReference<>(Duration.ZERO);
    private final AtomicLong lostUpTo = new AtomicLong(-1);

    private final AtomicReference<ServerCall<?, ?>> latestStream = new AtomicReference<>();
    private final Set<ServerCall<?, ?>> stuckStreams = ConcurrentHashMap.newKeySet();

    private final ServerInterceptor losing = new ServerInterceptor() {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            return next.startCall(
                    new SimpleForwardingServerCall<>(call) {
                        @Override
                        public void sendMessage(A message) {
                            if (!(message instanceof AppendEntriesReplyProto reply) || reply.getMatchIndex() < 0) {
                                super.sendMessage(message);
                            } else if (reply.getMatchIndex() > lostUpTo.get() && !stuckStreams.contains(call)) {
                                latestStream.set(call);
                                Duration delay = nextDelay.getAndSet(Duration.ZERO);
                                if (!delay.isZero()) {
                                    await().pollDelay(delay).atMost(LONG).until(() -> true);
                                }
                                super.sendMessage(message);
                            }
                        }
                    },
                    headers);
        }
    };

    @TempDir
    private Path directory;

    private TestRaftMember follower;
    private TestVoter leader;

    /** Starts n2, and n1 as its leader. n3 stays down. */
    private void start(Function<RaftSettings, TestRaftMember> newLeader) {
        TestRaftGroupConfig group = new TestRaftGroupConfig(directory, 3);
        follower = new TestRaftMember(group.settings("n2", LONG, LONG.multipliedBy(2)), List.of(losing));
        leader = new TestVoter(
                newLeader.apply(group.settings("n1", Duration.ofMillis(500), Duration.ofMillis(2_500))),
                new ManualPeers());
        leader.member().becomeLeader();
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(leader.write(Fixtures.register("payments/p1"), LONG))
                        .succeedsWithin(LONG));
    }

    @AfterEach
    void stop() {
        leader.close();
        follower.close();
    }

    @Test
    void replacesAStreamThatStaysOpenWithoutAcknowledgements() {
        start(settings -> new TestRaftMember(settings, List.of()));
        RatisNode node = leader.member().node();
        long term = node.consensus().term();
        stuckStreams.add(latestStream.get());

        assertThat(leader.write(Fixtures.register("payments/p2"), LONG)).succeedsWithin(LONG);

        assertThat(node.replacedStreams()).isPositive();
        assertThat(node.consensus().term()).isEqualTo(term);
        assertThat(node.stalledMembers()).as("n3 never started").containsExactly("n3");
    }

    /** A leader that is not ready proposes nothing, so it would not learn of an acknowledgement that a replacement has lost. */
    @Test
    void aNewLeaderWaitsForTheFirstAcknowledgementOfASlowDisk() {
        nextDelay.set(Duration.ofSeconds(7));

        start(settings -> new TestRaftMember(settings, List.of()));

        assertThat(leader.member().node().replacedStreams()).isZero();
    }

    @Test
    @LongForm
    void aLeaderStepsDownIfNewStreamsDoNotHelp() {
        start(settings -> new TestRaftMember(settings, List.of()));
        RatisNode node = leader.member().node();
        long term = node.consensus().term();
        lostUpTo.set(Long.MAX_VALUE);

        await().atMost(LONG)
                .untilAsserted(() -> assertThat(node.stalledMembers()).containsExactly("n2", "n3"));
        await().atMost(LONG.multipliedBy(2)).until(() -> node.consensus().term() > term);

        assertThat(node.replacedStreams()).isGreaterThanOrEqualTo(4);
    }

    @Test
    void commitsEntriesWhoseAcknowledgementsWereLost() {
        start(settings -> TestRaftMember.withManualElections(settings, List.of()));
        lostUpTo.set(leader.member().node().division().getRaftLog().getNextIndex() - 1 + IN_FLIGHT);

        await().atMost(LONG)
                .untilAsserted(
                        () -> assertThat(follower.consensus().commitIndex()).isGreaterThan(lostUpTo.get()));
    }
}
