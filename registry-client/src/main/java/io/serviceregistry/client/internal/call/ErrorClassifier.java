package io.serviceregistry.client.internal.call;

import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.InvalidFieldException;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.internal.ErrorCode.Retry;
import java.util.Optional;

/** Classifies errors for retries and failover, by their rows in {@link ErrorCode}. The reasons that only this library reports have no row. */
public final class ErrorClassifier {

    private ErrorClassifier() {}

    /** Returns true if the error is the final result of the whole request, not only of one attempt. */
    public static boolean isDefinitive(RegistryException error) {
        // Each node has its own limit for the size of a request, so another one may have accepted an earlier attempt.
        return isDefinitive(error.reason())
                && !(error.getCause() instanceof AttemptFailure failure
                        && FailureDiagnosis.findExceededRequestLimit(failure).isPresent());
    }

    static boolean isDefinitive(ErrorReason reason) {
        return row(reason)
                .filter(code -> code.outcome() == ErrorCode.Outcome.DEFINITIVE)
                .isPresent();
    }

    /** Returns true if the request was rejected for its own content, so that repeating it later cannot help. */
    public static boolean isInvalidRequest(RegistryException error) {
        return error instanceof InvalidFieldException || error.reason() == ErrorReason.VALUE_TOO_LARGE;
    }

    /** Returns true if other calls should avoid the node for a while. */
    public static boolean isNodeUnhealthy(RegistryException error) {
        return error.reason() == ErrorReason.UNREACHABLE || retry(error.reason()) == Retry.AVOID_NODE;
    }

    /** Returns true if the error describes only the responding node. Its retry delay then applies only if no other node is left. */
    public static boolean isNodeSpecific(RegistryException error) {
        Retry retry = retry(error.reason());
        return retry == Retry.ANOTHER_NODE || retry == Retry.AVOID_NODE;
    }

    /** Returns true if a retry may succeed, on another node, under another leader or at a later time. */
    static boolean isTransient(ErrorReason reason, AttemptFailure failure) {
        if (reason != ErrorReason.UNRECOGNIZED) {
            return reason == ErrorReason.UNREACHABLE || retry(reason) != Retry.NEVER;
        }
        // The reason is newer than this library, so classify the error by its gRPC code.
        return switch (failure.status().getCode()) {
            case UNAVAILABLE, DEADLINE_EXCEEDED, RESOURCE_EXHAUSTED -> true;
            default -> false;
        };
    }

    private static Retry retry(ErrorReason reason) {
        return row(reason).map(ErrorCode::retry).orElse(Retry.NEVER);
    }

    private static Optional<ErrorCode> row(ErrorReason reason) {
        return ErrorCode.find(reason.name());
    }
}
