package io.serviceregistry.client.internal.call;

import com.google.rpc.ErrorInfo;
import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.CheckNotFoundException;
import io.serviceregistry.client.ErrorDetails;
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
import io.serviceregistry.internal.ErrorCode;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Converts gRPC errors to the client's public exceptions. */
public final class GrpcExceptionMapper {

    private GrpcExceptionMapper() {}

    /** Converts a failed attempt to a public exception, whose message starts with {@code context}. */
    public static RegistryException toException(AttemptFailure failure, CallRetrySafety kind, String context) {
        Optional<String> sizeLimit = FailureDiagnosis.findExceededRequestLimit(failure);
        if (sizeLimit.isPresent()) {
            return exception(
                    new ErrorDetails(
                            ErrorReason.VALUE_TOO_LARGE, Outcome.NOT_APPLIED, false, Map.of("limit", sizeLimit.get())),
                    context + ": the request exceeds the limit of " + sizeLimit.get()
                            + " bytes (limits.max-request-size)",
                    failure);
        }
        Optional<ErrorInfo> info = FailureDiagnosis.errorInfo(failure);
        ErrorReason reason = info.map(given -> reasonNamed(given.getReason())).orElseGet(() -> reasonOf(failure));
        Map<String, String> metadata = info.map(ErrorInfo::getMetadataMap).orElseGet(Map::of);
        Outcome outcome = outcomeOf(failure, kind, reason, info.isPresent(), metadata);
        boolean retrySafe = ErrorClassifier.isTransient(reason, failure)
                && (outcome == Outcome.NOT_APPLIED || kind != CallRetrySafety.SINGLE_WRITE);
        ErrorDetails details = new ErrorDetails(reason, outcome, retrySafe, metadata);
        return exception(details, context + ": " + FailureDiagnosis.text(failure), failure);
    }

    static RegistryException exception(ErrorDetails details, String message, @Nullable Throwable cause) {
        return switch (details.reason()) {
            case INSTANCE_NOT_FOUND -> new InstanceNotFoundException(message, details, cause);
            case INSTANCE_EXISTS -> new InstanceExistsException(message, details, cause);
            case LEASE_REPLACED -> new LeaseReplacedException(message, details, cause);
            case LEASE_UNKNOWN -> new LeaseUnknownException(message, details, cause);
            case REVISION_MISMATCH -> new RevisionMismatchException(message, details, cause);
            case OVERRIDE_NOT_FOUND -> new OverrideNotFoundException(message, details, cause);
            case FEATURE_LEVEL_TOO_LOW -> new FeatureLevelTooLowException(message, details, cause);
            case UNAUTHENTICATED -> new UnauthenticatedException(message, details, cause);
            case PERMISSION_DENIED -> new PermissionDeniedException(message, details, cause);
            case CHECK_NOT_FOUND -> new CheckNotFoundException(message, details, cause);
            case SESSION_NOT_FOUND -> new SessionNotFoundException(message, details, cause);
            case CONDITION_FAILED -> new ConditionFailedException(message, details, cause);
            // The status of these two suggests another class.
            case PROBE_REFUSED -> new InvalidFieldException(message, details, cause);
            case VALUE_TOO_LARGE -> new LimitExceededException(message, details, cause);
            case INDETERMINATE, REQUEST_TOO_OLD -> new IndeterminateException(message, details, cause);
            case UNREACHABLE, CANCELLED -> transientFailure(details, message, cause);
            case UNRECOGNIZED ->
                details.outcome() == Outcome.INDETERMINATE
                        ? new IndeterminateException(message, details, cause)
                        : new RegistryException(message, details, cause);
            default -> exceptionFromTable(details, message, cause);
        };
    }

    /** Returns the exception for a reason that has no class of its own. */
    private static RegistryException exceptionFromTable(
            ErrorDetails details, String message, @Nullable Throwable cause) {
        ErrorCode code = ErrorCode.valueOf(details.reason().name());
        if (code.retry() != ErrorCode.Retry.NEVER) {
            return transientFailure(details, message, cause);
        }
        return switch (code.status()) {
            case INVALID_ARGUMENT, OUT_OF_RANGE -> new InvalidFieldException(message, details, cause);
            case RESOURCE_EXHAUSTED -> new LimitExceededException(message, details, cause);
            default -> new RegistryException(message, details, cause);
        };
    }

    private static RegistryException transientFailure(ErrorDetails details, String message, @Nullable Throwable cause) {
        return details.outcome() == Outcome.INDETERMINATE
                ? new IndeterminateException(message, details, cause)
                : new UnavailableException(message, details, cause);
    }

    /** Creates the exception for a renewal that access control denied. Responses on the renewal stream carry only the reason. */
    public static AccessRefusedException renewalDenied(String node, ErrorReason reason) {
        ErrorDetails details = new ErrorDetails(reason, Outcome.NOT_APPLIED, false, Map.of());
        String context = "KeepAlive at " + node;
        return reason == ErrorReason.UNAUTHENTICATED
                ? new UnauthenticatedException(context + ": the caller has no valid token", details, null)
                : new PermissionDeniedException(context + ": the caller lacks REGISTER on the service", details, null);
    }

    /** Wraps an unexpected exception from this library itself. The outcome of the call is indeterminate. */
    static RegistryException clientBug(Throwable cause) {
        ErrorDetails details = new ErrorDetails(ErrorReason.UNRECOGNIZED, Outcome.INDETERMINATE, false, Map.of());
        return exception(details, "the client failed: " + cause, cause);
    }

    /** Returns the failure of a future as a public exception. Any other exception is a {@linkplain #clientBug bug}. */
    public static RegistryException asRegistryException(Throwable thrown) {
        Throwable cause = unwrap(thrown);
        return cause instanceof RegistryException known ? known : clientBug(cause);
    }

    static Throwable unwrap(Throwable thrown) {
        return thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
    }

    private static Outcome outcomeOf(
            AttemptFailure failure,
            CallRetrySafety kind,
            ErrorReason reason,
            boolean hasErrorInfo,
            Map<String, String> metadata) {
        if (kind == CallRetrySafety.READ || !failure.sent()) {
            return Outcome.NOT_APPLIED;
        }
        if (hasErrorInfo) {
            boolean notApplied =
                    ErrorCode.Outcome.NOT_APPLIED.metadataValue().equals(metadata.get(ErrorCode.Outcome.METADATA_KEY));
            return notApplied || ErrorClassifier.isDefinitive(reason) ? Outcome.NOT_APPLIED : Outcome.INDETERMINATE;
        }
        // Without the registry's error details, only rejections that precede any work are certainly not applied.
        return switch (failure.status().getCode()) {
            case INVALID_ARGUMENT, UNIMPLEMENTED, UNAUTHENTICATED, PERMISSION_DENIED -> Outcome.NOT_APPLIED;
            default -> Outcome.INDETERMINATE;
        };
    }

    private static ErrorReason reasonNamed(String name) {
        for (ErrorReason reason : ErrorReason.values()) {
            if (reason.name().equals(name)) {
                return reason;
            }
        }
        return ErrorReason.UNRECOGNIZED;
    }

    private static ErrorReason reasonOf(AttemptFailure failure) {
        if (FailureDiagnosis.isNotARegistryNode(failure)) {
            return ErrorReason.UNREACHABLE;
        }
        return switch (failure.status().getCode()) {
            // gRPC reports broken streams and nodes that fail during a call as INTERNAL or UNKNOWN.
            case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED, ABORTED, INTERNAL, UNKNOWN -> ErrorReason.UNREACHABLE;
            case RESOURCE_EXHAUSTED -> ErrorReason.OVERLOADED;
            case UNAUTHENTICATED -> ErrorReason.UNAUTHENTICATED;
            case PERMISSION_DENIED -> ErrorReason.PERMISSION_DENIED;
            default -> ErrorReason.UNRECOGNIZED;
        };
    }
}
