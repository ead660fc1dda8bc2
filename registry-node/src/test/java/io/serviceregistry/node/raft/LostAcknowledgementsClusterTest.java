package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualPeers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that two of three members keep committing after the acknowledgements of all entries in flight were lost, as with a broken
 * connection.
 */
class LostAcknowledgementsClusterTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final int IN_FLIGHT = 4;

    private final AtomicLong lostUpTo = new AtomicLong(-1);

    private final ServerInterceptor losing = new ServerInterceptor() {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            return next.startCall(
                    new SimpleForwardingServerCall<>(call) {
                        @Override
                        public void sendMessage(A message) {
                            if (!(message instanceof AppendEntriesReplyProto reply)
                                    || reply.getMatchIndex() < 0
                                    || reply.getMatchIndex() > lostUpTo.get()) {
                                super.sendMessage(message);
                            }
                        }
                    },
                    headers);
        }
    };

    @Test
    void commitsEntriesWhoseAcknowledgementsWereLost(@TempDir Path directory) {
        TestRaftGroupConfig group = new TestRaftGroupConfig(directory, 3);
        try (TestRaftMember follower =
                        new TestRaftMember(group.settings("n2", LONG, LONG.multipliedBy(2)), List.of(losing));
                TestReplica leader = new TestReplica(
                        TestRaftMember.withManualElections(
                                group.settings("n1", Duration.ofMillis(500), Duration.ofSeconds(1)), List.of()),
                        new ManualPeers())) {
            leader.member().becomeLeader();
            await().atMost(LONG)
                    .untilAsserted(() -> assertThat(leader.write(Fixtures.register("payments/p1"), LONG))
                            .succeedsWithin(LONG));

            lostUpTo.set(leader.member().node().division().getRaftLog().getNextIndex() - 1 + IN_FLIGHT);

            await().atMost(LONG)
                    .untilAsserted(
                            () -> assertThat(follower.consensus().commitIndex()).isGreaterThan(lostUpTo.get()));
        }
    }
}
