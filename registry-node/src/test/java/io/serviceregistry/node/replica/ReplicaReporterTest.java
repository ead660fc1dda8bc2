package io.serviceregistry.node.replica;

import static io.serviceregistry.node.replica.ScriptedVoters.eventually;
import static io.serviceregistry.node.replica.ScriptedVoters.ready;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.consumer.ConsumerRange;
import io.serviceregistry.node.consumer.NodeConsumerReport;
import io.serviceregistry.node.peer.PeerConsumerMapper;
import io.serviceregistry.node.peer.PeerResponses;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.proto.peer.v1.LocalConsumersResponse;
import io.serviceregistry.proto.peer.v1.RelayConsumersRequest;
import io.serviceregistry.proto.peer.v1.ReplicaReportRequest;
import io.serviceregistry.proto.peer.v1.ReplicaReportResponse;
import io.serviceregistry.proto.peer.v1.ReplicaServiceGrpc;
import io.serviceregistry.proto.peer.v1.SubmitConsumersRequest;
import io.serviceregistry.proto.peer.v1.SubmitConsumersResponse;
import io.serviceregistry.proto.v1.ReplicaStatus;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ReplicaReporterTest {
    private static final ReplicaStatus STATUS = ReplicaStatus.newBuilder()
            .setNodeId(ScriptedVoters.REPLICA)
            .setLogIndex(7)
            .build();
    private static final ConsumerRange RANGE = new ConsumerRange(Fixtures.service("web"), "", 10);

    private final List<ReplicaReportRequest> reports = new CopyOnWriteArrayList<>();
    private final List<SubmitConsumersRequest> submitted = new CopyOnWriteArrayList<>();
    private final AtomicInteger outcomes = new AtomicInteger();
    private volatile Consumer<StreamObserver<ReplicaReportResponse>> onReport =
            call -> PeerResponses.send(call, ready("n2").setLogIndex(7).build());

    @AutoClose
    private final ScriptedVoters voters = new ScriptedVoters(new ScriptedReports());

    private final ReplicaReporter reporter = new ReplicaReporter(
            voters.cluster,
            voters.peers,
            voters.tracker,
            outcomes::incrementAndGet,
            range -> CompletableFuture.completedFuture(consumers(ScriptedVoters.REPLICA)));

    @Test
    void everyVoterGetsTheStatusAndBecomesASource() {
        report();

        assertThat(reports).hasSize(3).allSatisfy(report -> {
            assertThat(report.getOrigin().getNodeId()).isEqualTo(ScriptedVoters.REPLICA);
            assertThat(report.getStatus().getLogIndex()).isEqualTo(7);
            assertThat(report.getHostAddressesList()).containsExactly("127.0.0.9");
        });
        assertThat(voters.tracker.sources()).isEqualTo(ScriptedVoters.IDS);
    }

    @Test
    void aReplicaIsAnnouncedOnceTheLeaderKnowsThatItHasCaughtUp() {
        ReplicaStatus caughtUp = STATUS.toBuilder().setAgeMillis(5).build();
        report(caughtUp);
        assertThat(voters.tracker.isAnnounced()).as("to followers only").isFalse();

        onReport = call -> PeerResponses.send(call, ready("n1").build());
        report();
        assertThat(voters.tracker.isAnnounced()).as("before it has caught up").isFalse();

        report(caughtUp);
        assertThat(voters.tracker.isAnnounced()).isTrue();
    }

    @Test
    void aVoterGetsNoSecondReportWhileOneIsPending() {
        onReport = call -> {};

        reporter.tick(STATUS, Set.of());
        reporter.tick(STATUS, Set.of());

        // A later call on each connection shows that the reports have arrived.
        ScriptedVoters.IDS.forEach(
                id -> voters.peers.announceStop(id, ScriptedVoters.TIMEOUT).join());
        assertThat(reports).hasSize(3);
    }

    @Test
    void aVoterWhoseReportFailsIsNoSource() {
        report();
        onReport = call -> call.onError(Status.UNAVAILABLE.asException());

        report();

        assertThat(voters.tracker.sources()).isEmpty();
    }

    @Test
    void aFollowerLagsOnceItLacksAnEntryThatTheLeaderHadTwoReportsAgo() {
        ReplicaReportResponse ahead = ready("n1").setLogIndex(8).build();
        voters.tracker.onResponse("n1", ahead, 0);

        for (List<String> sources : List.of(List.of("n2", "n3"), List.of("n2", "n3"), List.of("n1"))) {
            report();
            voters.tracker.onResponse("n1", ahead, 0);
            assertThat(voters.tracker.sources()).isEqualTo(sources);
        }
    }

    @Test
    void aQueryInAResponseGetsTheReplicasConsumers() {
        onReport = call -> PeerResponses.send(
                call,
                ready("n2")
                        .putConsumerQueries(
                                42, PeerConsumerMapper.toSchema(RANGE).build())
                        .build());

        report();

        eventually(() -> assertThat(submitted).hasSize(3));
        assertThat(submitted)
                .extracting(SubmitConsumersRequest::getQueryId, each -> PeerConsumerMapper.fromSchema(each.getResult()))
                .containsOnly(tuple(42L, consumers(ScriptedVoters.REPLICA)));
    }

    @Test
    void theOtherReplicasAreLearnedFromTheResponsesAndQueriedThroughAVoter() {
        var relayed = new RelayedConsumerReports(voters.peers, voters.tracker);
        onReport = call ->
                PeerResponses.send(call, ready("n2").addReplicaIds("replica:r2").build());

        report();

        assertThat(relayed.replicaIds()).containsExactly("replica:r2");
        assertThat(relayed.fetch("replica:r2", RANGE, ScriptedVoters.TIMEOUT).join())
                .isEqualTo(consumers("replica:r2"));
        assertThat(relayed.fetch("n1", RANGE, ScriptedVoters.TIMEOUT).join().coverage())
                .as("a voter is called directly, and this one records no consumers")
                .isEqualTo(NodeConsumerReport.Coverage.UNSUPPORTED);
    }

    private void report() {
        report(STATUS);
    }

    private void report(ReplicaStatus status) {
        outcomes.set(0);
        reporter.tick(status, Set.of("127.0.0.9"));
        eventually(() -> assertThat(outcomes).hasValue(3));
    }

    private static NodeConsumerReport consumers(String nodeId) {
        return new NodeConsumerReport(nodeId, NodeConsumerReport.Coverage.COMPLETE, 5, List.of());
    }

    private final class ScriptedReports extends ReplicaServiceGrpc.ReplicaServiceImplBase {
        @Override
        public void report(ReplicaReportRequest request, StreamObserver<ReplicaReportResponse> call) {
            reports.add(request);
            onReport.accept(call);
        }

        @Override
        public void submitConsumers(SubmitConsumersRequest request, StreamObserver<SubmitConsumersResponse> call) {
            submitted.add(request);
            PeerResponses.send(call, SubmitConsumersResponse.getDefaultInstance());
        }

        @Override
        public void relayConsumers(RelayConsumersRequest request, StreamObserver<LocalConsumersResponse> call) {
            PeerResponses.send(call, PeerConsumerMapper.toSchema(consumers(request.getReplicaId())));
        }
    }
}
