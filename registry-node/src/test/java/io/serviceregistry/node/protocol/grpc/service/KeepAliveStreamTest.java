package io.serviceregistry.node.protocol.grpc.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.api.FixedConsensusView;
import io.serviceregistry.node.api.RecordingWrites;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.api.message.ResponseHeaderMapper;
import io.serviceregistry.node.api.operation.AdmissionControl;
import io.serviceregistry.node.api.operation.ApiCommandSubmitter;
import io.serviceregistry.node.api.operation.RegistrationOperations;
import io.serviceregistry.node.api.request.RequestIdGenerator;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.protocol.grpc.GrpcApiFixture;
import io.serviceregistry.node.protocol.grpc.GrpcErrorDetails;
import io.serviceregistry.node.replication.NotProposedException;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.ManualReadiness;
import io.serviceregistry.proto.v1.ErrorReason;
import io.serviceregistry.proto.v1.KeepAliveRequest;
import io.serviceregistry.proto.v1.KeepAliveResponse;
import io.serviceregistry.proto.v1.Renewal;
import io.serviceregistry.proto.v1.RenewalStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class KeepAliveStreamTest {
    private static final CommandOutcome.Renewed ALL_RENEWED =
            new CommandOutcome.Renewed(List.of(), List.of(), List.of());

    private final List<CompletableFuture<CommandResult>> renewals = new ArrayList<>();
    private final RecordingServerCall<KeepAliveResponse> caller = new RecordingServerCall<>();
    private final AdmissionControl admission = AuthFixtures.open(new ManualReadiness());
    private final OpenKeepAliveStreams streams = new OpenKeepAliveStreams();
    private final StreamObserver<KeepAliveRequest> stream = open();

    @Test
    void responsesAreInRequestOrder() {
        sendRequest(1, 11);
        sendRequest(2, 12);
        sendRequest(3, 13);
        renewed(2);
        renewed(1);
        assertThat(caller.responses).isEmpty();

        renewed(0);
        assertThat(caller.responses)
                .extracting(KeepAliveResponse::getCorrelationId)
                .containsExactly(1L, 2L, 3L);
    }

    @Test
    void listsOnlyExceptionalResultsInRequestOrder() {
        sendRequest(1, 14, 13, 12, 11);
        renewals.get(0).complete(result(new CommandOutcome.Renewed(List.of(12L), List.of(11L), List.of(14L))));

        assertThat(caller.responses.get(0).getExceptionsList())
                .containsExactly(
                        renewal(14, RenewalStatus.RENEWAL_STATUS_UNKNOWN),
                        renewal(12, RenewalStatus.RENEWAL_STATUS_RECOVERED),
                        renewal(11, RenewalStatus.RENEWAL_STATUS_REPLACED));
        assertThat(caller.responses.get(0).getHeader().getLogIndex()).isEqualTo(9);
    }

    @Test
    void closesIfTheCredentialsCannotBeVerified() {
        sendRequest(1, 11);
        renewals.get(0)
                .completeExceptionally(new NotServingException(NotServingException.Reason.CANNOT_TELL, "no such key"));

        assertThat(caller.responses).hasSize(1);
        assertThat(caller.error).hasMessageContaining("no such key");
    }

    @Test
    void reportsAFailedRenewalAndStaysOpen() {
        sendRequest(1, 11);
        sendRequest(2, 11);
        renewals.get(0).completeExceptionally(new NotProposedException(NotProposedException.Reason.OVERLOADED));
        renewed(1);

        assertThat(caller.responses)
                .extracting(KeepAliveResponse::getError)
                .containsExactly(ErrorReason.ERROR_REASON_OVERLOADED, ErrorReason.ERROR_REASON_UNSPECIFIED);
        assertThat(caller.responses.get(0).hasHeader()).isFalse();
    }

    @Test
    void aStoppingNodeReportsStoppingInResponses() {
        admission.stop();
        sendRequest(1, 11);
        assertThat(caller.responses)
                .extracting(KeepAliveResponse::getError)
                .containsExactly(ErrorReason.ERROR_REASON_STOPPING);
    }

    @Test
    void shutdownClosesTheStreamAfterPendingResponses() {
        sendRequest(1, 11);
        streams.closeAll(AdmissionControl.stopping());
        sendRequest(2, 12);
        assertThat(caller.error).isNull();
        renewed(0);

        assertThat(caller.responses)
                .extracting(KeepAliveResponse::getCorrelationId)
                .containsExactly(1L);
        assertThat(GrpcErrorDetails.info(Objects.requireNonNull(caller.error)).getReason())
                .isEqualTo("STOPPING");
        assertThat(renewals).hasSize(1);
    }

    @Test
    void aStreamOpenedDuringShutdownClosesImmediately() {
        streams.closeAll(AdmissionControl.stopping());
        RecordingServerCall<KeepAliveResponse> late = new RecordingServerCall<>();
        open(late);
        assertThat(GrpcErrorDetails.info(Objects.requireNonNull(late.error)).getReason())
                .isEqualTo("STOPPING");
    }

    @Test
    void anInvalidRequestClosesTheStreamAfterPendingResponses() {
        sendRequest(1, 11);
        sendRequest(2);
        sendRequest(3, 12);
        assertThat(caller.error).isNull();
        renewed(0);

        assertThat(caller.responses).hasSize(1);
        Throwable error = Objects.requireNonNull(caller.error);
        assertThat(GrpcErrorDetails.info(error).getMetadataMap()).containsEntry("field", "lease_ids");
        assertThat(renewals).as("after the broken request nothing is renewed").hasSize(1);
    }

    @Test
    void limitsTheNumberOfPendingRequests() {
        assertThat(caller.requested).isEqualTo(KeepAliveStream.MAX_OUTSTANDING);
        for (int i = 0; i < KeepAliveStream.MAX_OUTSTANDING; i++) {
            sendRequest(i, 11);
        }
        assertThat(caller.requested).isEqualTo(KeepAliveStream.MAX_OUTSTANDING);
        for (int i = 0; i < KeepAliveStream.REQUEST_BATCH; i++) {
            assertThat(caller.requested).isEqualTo(KeepAliveStream.MAX_OUTSTANDING);
            renewed(i);
        }
        assertThat(caller.requested).isEqualTo(KeepAliveStream.MAX_OUTSTANDING + KeepAliveStream.REQUEST_BATCH);
    }

    @Test
    void stopsReadingWhileTheClientDoesNotRead() {
        caller.ready = false;
        for (int i = 0; i < KeepAliveStream.REQUEST_BATCH; i++) {
            sendRequest(i, 11);
            renewed(i);
        }
        assertThat(caller.responses).as("they wait as bytes, which count").hasSize(KeepAliveStream.REQUEST_BATCH);
        assertThat(caller.requested).isEqualTo(KeepAliveStream.MAX_OUTSTANDING);

        caller.ready = true;
        caller.onReady.run();
        assertThat(caller.requested).isEqualTo(KeepAliveStream.MAX_OUTSTANDING + KeepAliveStream.REQUEST_BATCH);
    }

    @Test
    void halfCloseCompletesTheStreamAfterTheLastResponse() {
        sendRequest(1, 11);
        stream.onCompleted();
        assertThat(caller.completed).isFalse();
        renewed(0);
        assertThat(caller.responses).hasSize(1);
        assertThat(caller.completed).isTrue();
    }

    @Test
    void sendsNothingAfterCancellation() {
        sendRequest(1, 11);
        caller.onCancel.run();
        renewed(0);
        assertThat(caller.responses).isEmpty();
        assertThat(caller.completed).isFalse();
    }

    @Test
    void aStreamThatGrpcHasClosedIsNoLongerTracked() {
        caller.onClose.run();
        streams.closeAll(AdmissionControl.stopping());
        assertThat(caller.error).isNull();
    }

    private StreamObserver<KeepAliveRequest> open() {
        return open(caller);
    }

    private StreamObserver<KeepAliveRequest> open(RecordingServerCall<KeepAliveResponse> by) {
        RecordingWrites log = new RecordingWrites();
        ApiCommandSubmitter submissions = new ApiCommandSubmitter(
                log, log.views(), new RequestIdGenerator("n1", new SplittableRandom(1), log.views()), admission);
        RegistrationOperations registrations = new RegistrationOperations(
                submissions,
                (leaseIds, rightsBefore) -> {
                    renewals.add(new CompletableFuture<>());
                    return renewals.get(renewals.size() - 1);
                },
                admission,
                AuthFixtures::unknownHost);
        return KeepAliveStream.open(
                by,
                registrations,
                new ResponseHeaderMapper(GrpcApiFixture.CLUSTER, FixedConsensusView.leader("n1"), () -> 0),
                (name, group) -> Optional.empty(),
                streams);
    }

    private void sendRequest(long correlationId, long... leaseIds) {
        KeepAliveRequest.Builder request = KeepAliveRequest.newBuilder().setCorrelationId(correlationId);
        for (long leaseId : leaseIds) {
            request.addLeaseIds(leaseId);
        }
        stream.onNext(request.build());
    }

    private void renewed(int index) {
        renewals.get(index).complete(result(ALL_RENEWED));
    }

    private static CommandResult result(CommandOutcome.Renewed renewed) {
        return new CommandResult(new CommandPosition(5, 9, 0, 1_000), renewed);
    }

    private static Renewal renewal(long leaseId, RenewalStatus status) {
        return Renewal.newBuilder().setLeaseId(leaseId).setStatus(status).build();
    }
}
