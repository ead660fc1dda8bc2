package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.testkit.Concurrently;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.testkit.TcpProxy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that members are identified by their ids, not by their addresses. */
class MovedMembersClusterTest {
    private static final Duration MAX_WAIT = Duration.ofSeconds(60);

    /** Long enough that n1, the first leader, stays the leader while its followers are down. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(20);

    @TempDir
    private Path directory;

    private final List<TestRaftMember> running = new ArrayList<>();
    private final AtomicInteger misdirected = new AtomicInteger();

    @AfterEach
    void stop() {
        Concurrently.forEach(running, TestRaftMember::close);
    }

    @Test
    @LongForm
    void theLeaderReachesAMemberAtItsNewAddress() {
        TestRaftGroupConfig members = new TestRaftGroupConfig(directory, 3);
        TestRaftMember n2 = start(members, "n2");
        TestRaftMember n3 = start(members, "n3");
        TestRaftMember n1 = start(members, "n1");
        await().atMost(MAX_WAIT).until(n1::isReadyLeader);
        close(n2);
        close(n3);
        String elsewhere = members.move("n3");
        TestRaftMember moved = start(members, "n3");
        CompletableFuture<CommandResult> written = n1.propose(Fixtures.register("payments/p1"));

        n1.updateAddress("n3", elsewhere);

        assertThat(written).succeedsWithin(MAX_WAIT);
        await().atMost(MAX_WAIT).until(() -> moved.hasInstance("payments/p1"));
    }

    @Test
    void anAppendToTheWrongMemberDoesNotCountTowardsTheMajority() {
        TestRaftGroupConfig members = new TestRaftGroupConfig(directory, 5);
        start(members, "n2");
        TestRaftMember n3 = start(members, "n3");
        TestRaftMember n1 = start(members, "n1");
        await().atMost(MAX_WAIT).until(n1::isReadyLeader);
        close(n3);

        n1.updateAddress("n3", members.address("n2"));
        CompletableFuture<CommandResult> written = n1.propose(Fixtures.register("payments/p1"));
        await().atMost(MAX_WAIT).until(() -> misdirected.get() > 1 || written.isDone());

        assertThat(written).as("with n1 and n2 alone of five").isNotDone();
    }

    @Test
    void aCandidateClosesAConnectionToTheWrongMember() throws IOException {
        TestRaftGroupConfig members = new TestRaftGroupConfig(directory, 2);
        try (TcpProxy nameOfN2 = TcpProxy.to(TestRaftGroupConfig.socket(members.address("n1")))) {
            Duration timeout = Duration.ofMillis(300);
            List<ServerInterceptor> interceptors = new ArrayList<>(RatisNode.guards("n1"));
            interceptors.add(new MisdirectedCounter("n1"));
            TestRaftMember n1 =
                    new TestRaftMember(members.settings("n1", timeout, timeout.multipliedBy(2)), interceptors);
            running.add(n1);
            n1.updateAddress("n2", nameOfN2.hostAndPort());
            await().atMost(MAX_WAIT).until(() -> misdirected.get() > 0);
            running.add(TestRaftMember.withManualElections(
                    members.settings("n2", timeout, timeout.multipliedBy(2)), RatisNode.guards("n2")));

            nameOfN2.route(TestRaftGroupConfig.socket(members.address("n2")));

            await().atMost(MAX_WAIT).until(n1::isReadyLeader);
        }
    }

    private TestRaftMember start(TestRaftGroupConfig members, String id) {
        RaftSettings settings = members.settings(id, ELECTION_TIMEOUT, ELECTION_TIMEOUT.plusSeconds(1));
        RaftProperties properties = RatisProperties.of(settings);
        Duration first = id.equals("n1") ? Duration.ofMillis(200) : ELECTION_TIMEOUT;
        Rpc.setFirstElectionTimeoutMin(properties, millis(first));
        Rpc.setFirstElectionTimeoutMax(properties, millis(first.plusMillis(100)));
        List<ServerInterceptor> interceptors = new ArrayList<>(RatisNode.guards(id));
        interceptors.add(new MisdirectedCounter(id));
        TestRaftMember member = new TestRaftMember(settings, settings.members(), interceptors, properties);
        running.add(member);
        return member;
    }

    private void close(TestRaftMember member) {
        running.remove(member);
        member.close();
    }

    private static TimeDuration millis(Duration duration) {
        return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Counts the messages that a member receives although they are addressed to another. */
    private final class MisdirectedCounter implements ServerInterceptor {
        private final String nodeId;

        MisdirectedCounter(String nodeId) {
            this.nodeId = nodeId;
        }

        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
                @Override
                public void onMessage(Q message) {
                    if (message instanceof AppendEntriesRequestProto append
                            && !append.getServerRequest()
                                    .getReplyId()
                                    .toStringUtf8()
                                    .equals(nodeId)) {
                        misdirected.incrementAndGet();
                    }
                    if (message instanceof RequestVoteRequestProto vote
                            && !vote.getServerRequest()
                                    .getReplyId()
                                    .toStringUtf8()
                                    .equals(nodeId)) {
                        misdirected.incrementAndGet();
                    }
                    super.onMessage(message);
                }
            };
        }
    }
}
