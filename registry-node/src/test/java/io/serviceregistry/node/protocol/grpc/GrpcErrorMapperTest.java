package io.serviceregistry.node.protocol.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.api.error.CommandRejectedException;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import io.serviceregistry.node.replication.NotProposedException;
import io.serviceregistry.node.testkit.ErrorSamples;
import io.serviceregistry.proto.v1.ErrorReason;
import java.util.EnumSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class GrpcErrorMapperTest {
    private static final CommandPosition POSITION = new CommandPosition(17, 23, 4, 1_000);

    @ParameterizedTest
    @CsvSource({
        "INVALID_FIELD, INVALID_ARGUMENT, not_applied, -1",
        "INSTANCE_NOT_FOUND, NOT_FOUND, not_applied, -1",
        "INSTANCE_EXISTS, ALREADY_EXISTS, not_applied, -1",
        "LEASE_REPLACED, FAILED_PRECONDITION, not_applied, -1",
        "LEASE_UNKNOWN, NOT_FOUND, not_applied, -1",
        "REVISION_MISMATCH, ABORTED, not_applied, -1",
        "TOO_MANY_INSTANCES, RESOURCE_EXHAUSTED, not_applied, -1",
        "TOO_MANY_REQUESTS_REMEMBERED, RESOURCE_EXHAUSTED, not_applied, 5000",
        "REQUEST_TOO_OLD, FAILED_PRECONDITION, indeterminate, -1",
        "DEADLINE_PASSED, DEADLINE_EXCEEDED, not_applied, -1",
        "INDETERMINATE, DEADLINE_EXCEEDED, indeterminate, -1",
        "NO_LEADER, UNAVAILABLE, not_applied, 500",
        "OVERLOADED, RESOURCE_EXHAUSTED, not_applied, 500",
        "NOT_READY, UNAVAILABLE, not_applied, 1000",
        "STATE_DIVERGED, UNAVAILABLE, not_applied, -1",
        "NO_QUORUM, UNAVAILABLE, not_applied, 500",
        "NOT_FRESH_ENOUGH, UNAVAILABLE, not_applied, 200",
        "STOPPING, UNAVAILABLE, not_applied, -1",
        "REQUEST_ID_REUSED, INVALID_ARGUMENT, not_applied, -1",
        "INVALID_PAGE_TOKEN, INVALID_ARGUMENT, not_applied, -1",
        "REGISTRY_FULL, RESOURCE_EXHAUSTED, not_applied, -1",
        "OVERRIDE_NOT_FOUND, NOT_FOUND, not_applied, -1",
        "REVISION_IN_FUTURE, OUT_OF_RANGE, not_applied, -1",
        "TOO_MANY_WATCHES, RESOURCE_EXHAUSTED, not_applied, 500",
        "WATCH_TOO_SLOW, RESOURCE_EXHAUSTED, not_applied, 500",
        "SERVICE_NOT_HELD, FAILED_PRECONDITION, not_applied, -1",
        "CHECK_NOT_FOUND, NOT_FOUND, not_applied, -1",
        "PROBE_REFUSED, FAILED_PRECONDITION, not_applied, -1",
        "SESSION_NOT_FOUND, NOT_FOUND, not_applied, -1",
        "TOO_MANY_SESSIONS, RESOURCE_EXHAUSTED, not_applied, -1",
        "TOO_MANY_LOCK_WAITERS, RESOURCE_EXHAUSTED, not_applied, -1",
        "TOO_MANY_LOCKS, RESOURCE_EXHAUSTED, not_applied, -1",
        "SESSION_FULL, RESOURCE_EXHAUSTED, not_applied, -1",
        "LOCK_NOT_HELD, FAILED_PRECONDITION, not_applied, -1",
        "CONDITION_FAILED, ABORTED, not_applied, -1",
        "KV_STORE_FULL, RESOURCE_EXHAUSTED, not_applied, -1",
        "TOO_MANY_KEYS, RESOURCE_EXHAUSTED, not_applied, -1",
        "VALUE_TOO_LARGE, INVALID_ARGUMENT, not_applied, -1",
        "KV_DISABLED, FAILED_PRECONDITION, not_applied, -1",
        "TOO_MANY_OVERRIDES, RESOURCE_EXHAUSTED, not_applied, -1",
        "FEATURE_LEVEL_TOO_LOW, FAILED_PRECONDITION, not_applied, -1",
        "INTERNAL, INTERNAL, indeterminate, -1"
    })
    void mapsEachReasonToItsDocumentedStatus(String reason, Status.Code code, String outcome, int retryMillis) {
        Throwable thrown = ErrorSamples.all().stream()
                .filter(failure -> reasonOf(failure).name().equals(reason))
                .findFirst()
                .orElseThrow();

        StatusRuntimeException write = GrpcErrorMapper.toStatus(new CompletionException(thrown), CallKind.WRITE);
        assertThat(write.getStatus().getCode()).isEqualTo(code);
        assertThat(write.getStatus().getDescription()).startsWith(reason + ": ");
        ErrorInfo info = GrpcErrorDetails.info(write);
        assertThat(info.getDomain()).isEqualTo("registry");
        assertThat(info.getReason()).isEqualTo(reason);
        assertThat(info.getMetadataOrThrow("outcome")).isEqualTo(outcome);
        assertThat(GrpcErrorDetails.retry(write)
                        .map(GrpcErrorMapperTest::millis)
                        .orElse(-1L))
                .isEqualTo(retryMillis);

        ErrorInfo read = GrpcErrorDetails.info(GrpcErrorMapper.toStatus(thrown, CallKind.READ));
        assertThat(read.getReason()).isEqualTo(reason);
        assertThat(read.getMetadataMap()).doesNotContainKey("outcome");
    }

    @Test
    void everyReasonHasASample() {
        assertThat(ErrorSamples.all()).map(GrpcErrorMapperTest::reasonOf).containsOnly(ErrorCode.values());
    }

    @Test
    void theTableHasTheReasonsOfTheSchema() {
        assertThat(EnumSet.complementOf(EnumSet.of(ErrorReason.ERROR_REASON_UNSPECIFIED, ErrorReason.UNRECOGNIZED)))
                .map(reason -> reason.name().substring("ERROR_REASON_".length()))
                .containsExactlyElementsOf(
                        Stream.of(ErrorCode.values()).map(ErrorCode::name).toList());
    }

    @ParameterizedTest
    @EnumSource
    void rejectionKeepsItsNameAndReportsItsLogPosition(RejectionReason rejection) {
        ErrorInfo info = GrpcErrorDetails.info(
                GrpcErrorMapper.toStatus(new CommandRejectedException(POSITION, rejection, 99), CallKind.WRITE));
        assertThat(info.getReason()).isEqualTo(rejection.name());
        assertThat(ErrorReason.forNumber(rejection.number())).hasToString("ERROR_REASON_" + rejection);
        assertThat(info.getMetadataMap())
                .containsEntry("revision", "17")
                .containsEntry("log_index", "23")
                .containsEntry("command_index", "4");
    }

    @ParameterizedTest
    @CsvSource({
        "INSTANCE_EXISTS, lease_id",
        "LEASE_REPLACED, lease_id",
        "REVISION_MISMATCH, modified_revision",
        "TOO_MANY_INSTANCES, limit",
        "TOO_MANY_REQUESTS_REMEMBERED, limit",
        "REGISTRY_FULL, limit",
        "DEADLINE_PASSED, not_after_millis"
    })
    void rejectionDetailHasANamedMetadataKey(RejectionReason rejection, String key) {
        ErrorInfo info = GrpcErrorDetails.info(
                GrpcErrorMapper.toStatus(new CommandRejectedException(POSITION, rejection, 99), CallKind.WRITE));
        assertThat(info.getMetadataMap()).containsEntry(key, "99");
    }

    @ParameterizedTest
    @EnumSource
    void anUnproposedWriteIsReportedAsNotApplied(NotProposedException.Reason reason) {
        ErrorInfo info =
                GrpcErrorDetails.info(GrpcErrorMapper.toStatus(new NotProposedException(reason), CallKind.WRITE));
        assertThat(info.getMetadataOrThrow("outcome")).isEqualTo("not_applied");
    }

    @Test
    void anUnexpectedExceptionDoesNotLeakItsMessage() {
        StatusRuntimeException status =
                GrpcErrorMapper.toStatus(new IllegalStateException("password is 1234"), CallKind.WRITE);
        assertThat(status.getStatus().getCode()).isEqualTo(Status.Code.INTERNAL);
        assertThat(status.getStatus().getDescription()).doesNotContain("1234");
    }

    @Test
    void hugeValueIsShortened() {
        StatusRuntimeException status = GrpcErrorMapper.toStatus(
                new FieldValidationException("service", "x".repeat(1_000_000), "1..255 bytes"), CallKind.WRITE);
        assertThat(GrpcErrorDetails.info(status).getMetadataOrThrow("value")).isEqualTo("x".repeat(100) + "...");
        assertThat(status.getMessage()).hasSizeLessThan(300);
    }

    @Test
    void instanceNotFoundIdentifiesTheStateThatWasRead() {
        RegistryState state = new RegistryState(StateImage.empty());
        state.beginEntry(new LogEntryHeader(1, 41, 1, 0));
        AuthorizedReadView from =
                new AuthorizedReadView(new CatalogView(state.image()), OptionalLong.of(7), Permissions.NONE);
        InstanceKey key = InstanceKey.of("default", "payments", "i-1");
        assertThat(GrpcErrorDetails.info(GrpcErrorMapper.toStatus(from.instanceNotFound(key), CallKind.READ))
                        .getMetadataMap())
                .containsExactlyInAnyOrderEntriesOf(Map.of("revision", "0", "log_index", "41", "age_millis", "7"));
    }

    private static ErrorCode reasonOf(Throwable thrown) {
        return ApiErrors.describe(thrown).code();
    }

    private static long millis(RetryInfo retry) {
        return retry.getRetryDelay().getSeconds() * 1_000
                + retry.getRetryDelay().getNanos() / 1_000_000;
    }
}
