package io.serviceregistry.node.protocol.common;

import io.serviceregistry.node.api.error.ClusterNotMirroredException;
import io.serviceregistry.node.api.error.NamespaceInUseException;
import io.serviceregistry.node.api.error.RemoteCheckFailedException;
import io.serviceregistry.node.api.error.WrongClusterException;
import io.serviceregistry.node.protocol.common.ApiErrors.ErrorDetails;
import io.serviceregistry.proto.v1.ErrorReason;
import java.util.Map;
import java.util.Optional;

/** Maps the exceptions about remote clusters to the errors that clients receive. */
final class FederationErrors {
    private FederationErrors() {}

    /** Returns the error for an exception, or empty if the exception is not about remote clusters. */
    static Optional<ErrorDetails> describe(Throwable cause) {
        if (cause instanceof WrongClusterException wrong) {
            return details(
                    ErrorReason.ERROR_REASON_WRONG_CLUSTER,
                    cause,
                    Map.of(
                            "namespace",
                            wrong.namespace(),
                            "cluster",
                            wrong.cluster(),
                            "addresses",
                            wrong.addresses(),
                            "tls",
                            Boolean.toString(wrong.tls())));
        }
        if (cause instanceof ClusterNotMirroredException absent) {
            return absent.namespace().isPresent()
                    ? details(
                            ErrorReason.ERROR_REASON_NAMESPACE_NOT_MIRRORED,
                            cause,
                            Map.of(
                                    "cluster",
                                    absent.cluster(),
                                    "namespace",
                                    absent.namespace().get()))
                    : details(ErrorReason.ERROR_REASON_UNKNOWN_CLUSTER, cause, Map.of("cluster", absent.cluster()));
        }
        if (cause instanceof NamespaceInUseException used) {
            return details(ErrorReason.ERROR_REASON_NAMESPACE_IN_USE, cause, Map.of("namespace", used.namespace()));
        }
        if (cause instanceof RemoteCheckFailedException failed) {
            return details(
                    ErrorReason.ERROR_REASON_REMOTE_CHECK_FAILED,
                    cause,
                    Map.of("cause", failed.failure().kind().name()));
        }
        return Optional.empty();
    }

    private static Optional<ErrorDetails> details(ErrorReason reason, Throwable cause, Map<String, String> metadata) {
        return Optional.of(new ErrorDetails(reason, String.valueOf(cause.getMessage()), metadata));
    }
}
