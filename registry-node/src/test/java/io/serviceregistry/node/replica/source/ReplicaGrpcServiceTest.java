package io.serviceregistry.node.replica.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.grpc.Status;
import io.serviceregistry.node.config.cluster.ReplicasConfig;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.consumer.ConsumerRange;
import io.serviceregistry.node.consumer.NodeConsumerReport;
import io.serviceregistry.node.peer.PeerConsumerMapper;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.proto.peer.v1.FollowRequest;
import io.serviceregistry.proto.peer.v1.FollowResponse;
import io.serviceregistry.proto.peer.v1.LocalConsumersResponse;
import io.serviceregistry.proto.peer.v1.Origin;
import io.serviceregistry.proto.peer.v1.RelayConsumersRequest;
import io.serviceregistry.proto.peer.v1.ReplicaReportRequest;
import io.serviceregistry.proto.peer.v1.ReplicaReportResponse;
import io.serviceregistry.proto.peer.v1.SubmitConsumersRequest;
import io.serviceregistry.proto.peer.v1.SubmitConsumersResponse;
import io.serviceregistry.proto.v1.NodeRole;
import io.serviceregistry.proto.v1.ReplicaStatus;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.StatusResponse;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the service together with the directory and the consumer queries behind it. */
class ReplicaGrpcServiceTest {
    private static final String R1 = "replica:r1";
    private static final String R2 = "replica:r2";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final ConsumerRange RANGE = new ConsumerRange(Fixtures.service("web"), "", 10);

    private final ManualClock clock = new ManualClock();
    private final ReplicaDirectory directory = new ReplicaDirectory(0, shortage -> {}, clock);
    private final ReplicaConsumerQueries queries = new ReplicaConsumerQueries(
            directory, (id, range, timeout) -> CompletableFuture.completedFuture(consumers(id)));
    private final StatusResponse.Builder own = StatusResponse.newBuilder()
            .setReady(true)
            .setTerm(4)
            .setStateDigest("0")
            .setHeader(ResponseHeader.newBuilder()
                    .setRole(NodeRole.NODE_ROLE_FOLLOWER)
                    .setLeaderId("n2")
                    .setLogIndex(10));
    private final Queue<Runnable> feeds = new ArrayBlockingQueue<>(1);
    private final ReplicaGrpcService service =
            new ReplicaGrpcService(new FeedingVoter().source(), directory, queries, () -> own.build(), feed -> {
                if (!feeds.offer(feed)) {
                    throw new RejectedExecutionException();
                }
            });

    @Test
    void aResponseDescribesTheVoterAndListsTheReplicas() {
        report(R2);

        assertThat(report(R1))
                .isEqualTo(ReplicaReportResponse.newBuilder()
                        .setClusterId("test")
                        .setBootstrapHash("own")
                        .setReady(true)
                        .setRole(NodeRole.NODE_ROLE_FOLLOWER)
                        .setTerm(4)
                        .setHasLeader(true)
                        .setLogIndex(10)
                        .addReplicaIds(R2)
                        .build());

        own.setReady(false).getHeaderBuilder().clearLeaderId();
        assertThat(report(R1)).matches(response -> !response.getReady() && !response.getHasLeader());
    }

    @ParameterizedTest
    @CsvSource({"7, 3", "12, 0"})
    void aReplicaIsListedUnderTheIdOfItsOriginWithItsLag(long index, long lag) {
        send(request(R1).setStatus(ReplicaStatus.newBuilder().setNodeId(R2).setLogIndex(index)));

        assertThat(directory.status().reports())
                .extracting(ReplicaStatus::getNodeId, ReplicaStatus::getLagEntries)
                .containsExactly(tuple(R1, lag));
    }

    @ParameterizedTest
    @CsvSource({"replica:r1, test, '', 1", "replica:r1, test, other, 0", "replica:r1, other, own, 0", "n2, test, own, 0"
    })
    void everyCallerLearnsTheClusterButOnlyItsReplicasAreListed(
            String id, String clusterId, String bootstrap, int listed) {
        var call = send(request(id).setOrigin(origin(id).setClusterId(clusterId).setIdentity(bootstrap)));

        assertThat(call.messages)
                .extracting(ReplicaReportResponse::getClusterId)
                .containsExactly("test");
        assertThat(directory.status().reports()).hasSize(listed);
    }

    @Test
    void theDirectoryStaysIdleUntilAReplicaReportsItsStatus() {
        AtomicBoolean inUse = new AtomicBoolean();
        directory.whenInUse(() -> inUse.set(true));

        send(request(R1).clearStatus());
        assertThat(inUse).isFalse();

        report(R1);
        assertThat(inUse).isTrue();
    }

    @Test
    void aReplicasPortIsKnownOnAllItsHostsUntilItFallsSilent() {
        send(request(R1)
                .setStatus(ReplicaStatus.newBuilder().setGrpcAddress("r1:7401"))
                .addHostAddresses("10.0.0.9"));
        assertThat(directory.addresses()).map(HostPort::toString).containsExactly("r1:7401", "10.0.0.9:7401");

        clock.advance(Duration.ofSeconds(7));
        directory.tick();

        assertThat(directory.addresses()).isEmpty();
        assertThat(directory.status().reports())
                .extracting(ReplicaStatus::getNotReadyReason)
                .containsExactly("no report for 7 s");
    }

    @Test
    void aReplicaBeyondTheLimitIsRejected() {
        IntStream.range(0, ReplicasConfig.MAX_REPLICAS).forEach(i -> report("replica:other" + i));

        assertThat(send(request(R1)).status.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    }

    @Test
    void aFeedIsRejectedIfNoThreadIsLeftForIt() {
        assertThat(follow(origin(R1)).status).isNull();
        assertThat(follow(origin(R2)).status.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    }

    @Test
    void anotherClusterGetsNoFeedAndCanNeitherReadNorSubmitConsumers() {
        Origin.Builder foreign = origin(R1).setClusterId("other");
        report(R1);
        var pending = queries.fetch(R1, RANGE, TIMEOUT);

        assertThat(List.of(follow(foreign).status, relay(foreign, R1).status, submit(foreign, takeQuery(R1)).status))
                .extracting(Status::getCode)
                .containsOnly(Status.Code.FAILED_PRECONDITION);
        assertThat(feeds).isEmpty();
        assertThat(pending).isNotDone();
    }

    @Test
    void aQueryReachesOnlyItsReplicaAndOnlyOnce() {
        report(R1);
        var result = queries.fetch(R1, RANGE, TIMEOUT);

        assertThat(report(R2).getConsumerQueriesMap()).isEmpty();
        long queryId = takeQuery(R1);
        assertThat(report(R1).getConsumerQueriesMap()).isEmpty();

        submit(origin(R1), queryId);
        assertThat(result).isCompletedWithValue(consumers(R1));
        assertThat(submit(origin(R1), queryId).status).as("a late result").isEqualTo(Status.OK);
    }

    @Test
    void aRelayedQueryReturnsTheConsumersOfTheNamedNode() {
        assertThat(relay(origin(R2), "n3").messages).containsExactly(PeerConsumerMapper.toSchema(consumers("n3")));
    }

    @Test
    void aQueryDoesNotWaitForASilentOrUnknownReplica() {
        report(R1);
        clock.advance(Duration.ofSeconds(7));

        assertUnreachable(R1);
        assertUnreachable(R2);
    }

    @Test
    void aQueryWithoutAResultTimesOut() {
        report(R1);

        assertThatThrownBy(queries.fetch(R1, RANGE, Duration.ofMillis(1))::join)
                .hasCauseInstanceOf(TimeoutException.class);
    }

    @Test
    void pendingQueriesAreLimited() {
        report(R1);
        var pending = Stream.generate(() -> queries.fetch(R1, RANGE, TIMEOUT))
                .limit(10L * ReplicasConfig.MAX_REPLICAS)
                .toList();

        assertThat(pending).noneMatch(CompletableFuture::isDone);
        assertUnreachable(R1);

        pending.forEach(query -> query.cancel(false));
        assertThat(queries.fetch(R1, RANGE, TIMEOUT)).isNotDone();
    }

    private void assertUnreachable(String id) {
        assertThat(queries.fetch(id, RANGE, TIMEOUT))
                .isCompletedWithValue(NodeConsumerReport.missing(id, NodeConsumerReport.Coverage.UNREACHABLE));
    }

    private long takeQuery(String id) {
        var due = report(id).getConsumerQueriesMap();
        assertThat(due.values())
                .containsExactly(PeerConsumerMapper.toSchema(RANGE).build());
        return due.keySet().iterator().next();
    }

    private ReplicaReportResponse report(String id) {
        return send(request(id)).messages.get(0);
    }

    private RecordingReplicaCall<ReplicaReportResponse> send(ReplicaReportRequest.Builder request) {
        var call = new RecordingReplicaCall<ReplicaReportResponse>();
        service.report(request.build(), call);
        directory.tick();
        return call;
    }

    private RecordingReplicaCall<FollowResponse> follow(Origin.Builder origin) {
        var call = new RecordingReplicaCall<FollowResponse>();
        service.follow(FollowRequest.newBuilder().setOrigin(origin).build(), call);
        return call;
    }

    private RecordingReplicaCall<LocalConsumersResponse> relay(Origin.Builder origin, String to) {
        var call = new RecordingReplicaCall<LocalConsumersResponse>();
        service.relayConsumers(
                RelayConsumersRequest.newBuilder()
                        .setOrigin(origin)
                        .setReplicaId(to)
                        .setQuery(PeerConsumerMapper.toSchema(RANGE))
                        .build(),
                call);
        return call;
    }

    private RecordingReplicaCall<SubmitConsumersResponse> submit(Origin.Builder origin, long queryId) {
        var call = new RecordingReplicaCall<SubmitConsumersResponse>();
        service.submitConsumers(
                SubmitConsumersRequest.newBuilder()
                        .setOrigin(origin)
                        .setQueryId(queryId)
                        .setResult(PeerConsumerMapper.toSchema(consumers(origin.getNodeId())))
                        .build(),
                call);
        return call;
    }

    private static ReplicaReportRequest.Builder request(String id) {
        return ReplicaReportRequest.newBuilder()
                .setOrigin(origin(id))
                .setStatus(ReplicaStatus.newBuilder().setAgeMillis(1));
    }

    private static Origin.Builder origin(String id) {
        return Origin.newBuilder().setClusterId("test").setNodeId(id).setIdentity("own");
    }

    private static NodeConsumerReport consumers(String nodeId) {
        return new NodeConsumerReport(nodeId, NodeConsumerReport.Coverage.COMPLETE, 5, List.of());
    }
}
