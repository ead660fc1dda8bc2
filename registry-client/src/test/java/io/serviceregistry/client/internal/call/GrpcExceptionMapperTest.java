package io.serviceregistry.client.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.serviceregistry.client.CheckNotFoundException;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.FeatureLevelTooLowException;
import io.serviceregistry.client.IndeterminateException;
import io.serviceregistry.client.InstanceExistsException;
import io.serviceregistry.client.InstanceNotFoundException;
import io.serviceregistry.client.InvalidFieldException;
import io.serviceregistry.client.LeaseReplacedException;
import io.serviceregistry.client.LeaseUnknownException;
import io.serviceregistry.client.LimitExceededException;
import io.serviceregistry.client.Outcome;
import io.serviceregistry.client.OverrideNotFoundException;
import io.serviceregistry.client.PermissionDeniedException;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.RevisionMismatchException;
import io.serviceregistry.client.UnauthenticatedException;
import io.serviceregistry.client.UnavailableException;
import io.serviceregistry.client.kv.ConditionFailedException;
import io.serviceregistry.client.lock.SessionNotFoundException;
import io.serviceregistry.client.testkit.TestResponses;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class GrpcExceptionMapperTest {

    private static final Map<String, Class<? extends RegistryException>> TYPES = Map.ofEntries(
            Map.entry("INVALID_FIELD", InvalidFieldException.class),
            Map.entry("INSTANCE_NOT_FOUND", InstanceNotFoundException.class),
            Map.entry("INSTANCE_EXISTS", InstanceExistsException.class),
            Map.entry("LEASE_REPLACED", LeaseReplacedException.class),
            Map.entry("LEASE_UNKNOWN", LeaseUnknownException.class),
            Map.entry("REVISION_MISMATCH", RevisionMismatchException.class),
            Map.entry("TOO_MANY_INSTANCES", LimitExceededException.class),
            Map.entry("REGISTRY_FULL", LimitExceededException.class),
            Map.entry("OVERRIDE_NOT_FOUND", OverrideNotFoundException.class),
            Map.entry("UNAUTHENTICATED", UnauthenticatedException.class),
            Map.entry("PERMISSION_DENIED", PermissionDeniedException.class),
            Map.entry("PERMISSION_CHANGED", UnavailableException.class),
            Map.entry("GRANT_NOT_FOUND", RegistryException.class),
            Map.entry("CHECK_NOT_FOUND", CheckNotFoundException.class),
            Map.entry("PROBE_REFUSED", InvalidFieldException.class),
            Map.entry("TOKEN_EXISTS", RegistryException.class),
            Map.entry("TOO_MANY_GRANTS", LimitExceededException.class),
            Map.entry("TOO_MANY_OVERRIDES", LimitExceededException.class),
            Map.entry("FEATURE_LEVEL_TOO_LOW", FeatureLevelTooLowException.class),
            Map.entry("SERVICE_NOT_HELD", RegistryException.class),
            Map.entry("MEMBER_NOT_FOUND", RegistryException.class),
            Map.entry("MEMBERSHIP_REFUSED", RegistryException.class),
            Map.entry("TOO_MANY_SESSIONS", LimitExceededException.class),
            Map.entry("TOO_MANY_LOCK_WAITERS", LimitExceededException.class),
            Map.entry("TOO_MANY_LOCKS", LimitExceededException.class),
            Map.entry("SESSION_FULL", LimitExceededException.class),
            Map.entry("KV_STORE_FULL", LimitExceededException.class),
            Map.entry("TOO_MANY_KEYS", LimitExceededException.class),
            Map.entry("VALUE_TOO_LARGE", LimitExceededException.class),
            Map.entry("SESSION_NOT_FOUND", SessionNotFoundException.class),
            Map.entry("CONDITION_FAILED", ConditionFailedException.class),
            Map.entry("LOCK_NOT_HELD", RegistryException.class),
            Map.entry("KV_DISABLED", RegistryException.class),
            Map.entry("UNKNOWN_CLUSTER", RegistryException.class),
            Map.entry("NAMESPACE_NOT_MIRRORED", RegistryException.class),
            Map.entry("WRONG_CLUSTER", RegistryException.class),
            Map.entry("REMOTE_CHECK_FAILED", RegistryException.class),
            Map.entry("TOO_MANY_REMOTES", LimitExceededException.class),
            Map.entry("NAMESPACE_IN_USE", RegistryException.class),
            Map.entry("LAST_HEALTHY_INSTANCE", RegistryException.class),
            Map.entry("NAMESPACE_NOT_FOUND", RegistryException.class),
            Map.entry("REQUEST_ID_REUSED", InvalidFieldException.class),
            Map.entry("INVALID_PAGE_TOKEN", InvalidFieldException.class),
            Map.entry("TOO_MANY_REQUESTS_REMEMBERED", UnavailableException.class),
            Map.entry("DEADLINE_PASSED", UnavailableException.class),
            Map.entry("NO_LEADER", UnavailableException.class),
            Map.entry("OVERLOADED", UnavailableException.class),
            Map.entry("NOT_READY", UnavailableException.class),
            Map.entry("STATE_DIVERGED", UnavailableException.class),
            Map.entry("NO_QUORUM", UnavailableException.class),
            Map.entry("NOT_FRESH_ENOUGH", UnavailableException.class),
            Map.entry("STOPPING", UnavailableException.class),
            Map.entry("TOO_MANY_WATCHES", UnavailableException.class),
            Map.entry("WATCH_TOO_SLOW", UnavailableException.class),
            Map.entry("REVISION_IN_FUTURE", InvalidFieldException.class),
            Map.entry("REQUEST_TOO_OLD", IndeterminateException.class),
            Map.entry("INTERNAL", IndeterminateException.class),
            Map.entry("INDETERMINATE", IndeterminateException.class));

    @Test
    void everyReasonOfTheSchemaHasItsException() {
        Set<String> schema = Arrays.stream(io.serviceregistry.proto.v1.ErrorReason.values())
                .map(Enum::name)
                .filter(name -> !name.equals("UNRECOGNIZED") && !name.endsWith("_UNSPECIFIED"))
                .map(name -> name.substring("ERROR_REASON_".length()))
                .collect(Collectors.toSet());
        assertThat(TYPES.keySet()).isEqualTo(schema);
        for (String reason : schema) {
            String outcome = TYPES.get(reason) == IndeterminateException.class ? "indeterminate" : "not_applied";
            RegistryException error = map(
                    TestResponses.error(Status.Code.FAILED_PRECONDITION, reason, Map.of("outcome", outcome), 0),
                    CallRetrySafety.REPEATABLE_WRITE);
            assertThat(error).as(reason).isExactlyInstanceOf(TYPES.get(reason));
            assertThat(error.reason()).isEqualTo(ErrorReason.valueOf(reason));
            assertThat(error.outcome().name()).isEqualToIgnoringCase(outcome);
        }
    }

    @Test
    void exposesErrorMetadata() {
        InvalidFieldException error = (InvalidFieldException) map(
                TestResponses.error(
                        Status.Code.INVALID_ARGUMENT,
                        "INVALID_FIELD",
                        Map.of("field", "instance.zone", "value", "a b", "rule", "[A-Za-z0-9._-]"),
                        0),
                CallRetrySafety.REPEATABLE_WRITE);
        assertThat(error.field()).isEqualTo("instance.zone");
        assertThat(error.value()).isEqualTo("a b");
        assertThat(error.rule()).isEqualTo("[A-Za-z0-9._-]");
        assertThat(error).hasMessage("Register at n1: INVALID_FIELD as text");
    }

    @ParameterizedTest
    @CsvSource({
        "NO_LEADER, true",
        "OVERLOADED, true",
        "NOT_READY, true",
        "STATE_DIVERGED, true",
        "STOPPING, true",
        "NO_QUORUM, true",
        "DEADLINE_PASSED, true",
        "INTERNAL, true",
        "TOO_MANY_REQUESTS_REMEMBERED, true",
        "NOT_FRESH_ENOUGH, true",
        "INVALID_FIELD, false",
        "LEASE_REPLACED, false",
        "REGISTRY_FULL, false",
        "INSTANCE_EXISTS, false"
    })
    void onlyTransientErrorsAreRetrySafe(String reason, boolean retried) {
        assertThat(map(TestResponses.notApplied(Status.Code.UNAVAILABLE, reason), CallRetrySafety.SINGLE_WRITE)
                        .isRetrySafe())
                .isEqualTo(retried);
    }

    @ParameterizedTest
    @EnumSource(CallRetrySafety.class)
    void anIndeterminateAttemptIsRepeatedUnlessItCouldTakeEffectTwice(CallRetrySafety kind) {
        RegistryException error =
                map(TestResponses.indeterminate(Status.Code.DEADLINE_EXCEEDED, "INDETERMINATE"), kind);
        assertThat(error.isRetrySafe()).isEqualTo(kind != CallRetrySafety.SINGLE_WRITE);
        assertThat(error.outcome())
                .isEqualTo(kind == CallRetrySafety.READ ? Outcome.NOT_APPLIED : Outcome.INDETERMINATE);
    }

    @Test
    void aBrokenConnectionMayHaveAppliedAWriteThatWasSent() {
        AttemptFailure sent = new AttemptFailure(Status.UNAVAILABLE, null, true);
        AttemptFailure unsent = new AttemptFailure(Status.UNAVAILABLE, null, false);
        assertThat(GrpcExceptionMapper.toException(sent, CallRetrySafety.REPEATABLE_WRITE, "Register"))
                .isInstanceOf(IndeterminateException.class);
        assertThat(GrpcExceptionMapper.toException(unsent, CallRetrySafety.REPEATABLE_WRITE, "Register"))
                .isInstanceOf(UnavailableException.class)
                .extracting(error -> error.outcome())
                .isEqualTo(Outcome.NOT_APPLIED);
    }

    /** gRPC reports these codes for a call that a node reset because its response memory was exhausted. */
    @ParameterizedTest
    @EnumSource(names = {"CANCELLED", "RESOURCE_EXHAUSTED"})
    void aCallThatWasResetIsRepeatedUnlessItCouldTakeEffectTwice(Status.Code code) {
        AttemptFailure reset = new AttemptFailure(code.toStatus(), null, true);
        for (CallRetrySafety kind : CallRetrySafety.values()) {
            RegistryException error = GrpcExceptionMapper.toException(reset, kind, "Register");
            assertThat(error.isRetrySafe()).isEqualTo(kind != CallRetrySafety.SINGLE_WRITE);
            assertThat(error.outcome())
                    .isEqualTo(kind == CallRetrySafety.READ ? Outcome.NOT_APPLIED : Outcome.INDETERMINATE);
        }
    }

    @Test
    void anOversizedRequestIsFinalButSaysNothingAboutEarlierAttempts() {
        RegistryException error = tooLarge(1 << 20);
        assertThat(error)
                .isInstanceOfSatisfying(
                        LimitExceededException.class, e -> assertThat(e.limit()).isEqualTo("1048576"));
        assertThat(error.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(error.isRetrySafe()).isFalse();
        assertThat(ErrorClassifier.isDefinitive(error)).isFalse();
    }

    @Test
    void aWriteWhoseResponseIsOversizedMayHaveBeenApplied() {
        assertThat(tooLarge(FailureDiagnosis.MAX_RESPONSE_BYTES).outcome()).isEqualTo(Outcome.INDETERMINATE);
    }

    private static RegistryException tooLarge(int limit) {
        Status status = Status.RESOURCE_EXHAUSTED.withDescription(
                "gRPC message exceeds maximum size " + limit + ": " + (limit + 1));
        return GrpcExceptionMapper.toException(
                new AttemptFailure(status, null, true), CallRetrySafety.REPEATABLE_WRITE, "Put");
    }

    @Test
    void errorWithoutAnOutcomeIsIndeterminate() {
        RegistryException error = map(
                TestResponses.error(Status.Code.UNAVAILABLE, "NO_LEADER", Map.of(), 0),
                CallRetrySafety.REPEATABLE_WRITE);
        assertThat(error.outcome()).isEqualTo(Outcome.INDETERMINATE);
    }

    @Test
    void classifiesAnUnrecognizedReasonByItsGrpcCode() {
        RegistryException error = map(
                TestResponses.notApplied(Status.Code.UNAVAILABLE, "MOON_IN_THE_WAY"), CallRetrySafety.REPEATABLE_WRITE);
        assertThat(error.reason()).isEqualTo(ErrorReason.UNRECOGNIZED);
        assertThat(error.isRetrySafe()).isTrue();
        assertThat(error.outcome()).isEqualTo(Outcome.NOT_APPLIED);
    }

    @Test
    void permissionDeniedIsNotRetried() {
        RegistryException error = map(
                Status.PERMISSION_DENIED.withDescription("no").asRuntimeException(), CallRetrySafety.REPEATABLE_WRITE);
        assertThat(error.isRetrySafe()).isFalse();
        assertThat(error.outcome()).isEqualTo(Outcome.NOT_APPLIED);
    }

    @Test
    void aServerThatLacksAMethodIsNotANode() {
        Status missing = Status.UNIMPLEMENTED.withDescription("Method not found: registry.v1.LockService/AcquireLock");
        RegistryException error = map(missing.asRuntimeException(), CallRetrySafety.SINGLE_WRITE);
        assertThat(error).isInstanceOf(UnavailableException.class).hasMessageContaining("is not a registry node");
        assertThat(error.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(error.isRetrySafe()).isTrue();
    }

    @Test
    void readsTheRetryDelay() {
        assertThat(FailureDiagnosis.retryDelay(
                        failure(TestResponses.error(Status.Code.RESOURCE_EXHAUSTED, "OVERLOADED", Map.of(), 1_250))))
                .isEqualTo(Duration.ofMillis(1_250));
        assertThat(FailureDiagnosis.retryDelay(failure(TestResponses.notApplied(Status.Code.UNAVAILABLE, "NO_LEADER"))))
                .isZero();
    }

    private static RegistryException map(StatusRuntimeException error, CallRetrySafety kind) {
        return GrpcExceptionMapper.toException(failure(error), kind, "Register at n1");
    }

    private static AttemptFailure failure(StatusRuntimeException error) {
        return new AttemptFailure(error.getStatus(), error.getTrailers(), true);
    }
}
