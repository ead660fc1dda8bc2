package io.serviceregistry.client.internal.call;

import io.grpc.Status;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.RegistryException;

/** Classifies the errors of the methods of FederationService, which may describe a mirror instead of the responding node. */
public final class FederationErrors {

    private FederationErrors() {}

    /** Returns true if the node runs a release that lacks the method. */
    public static boolean isOlderNode(RegistryException error) {
        return error.reason() == ErrorReason.FEATURE_LEVEL_TOO_LOW
                && error.getCause() instanceof AttemptFailure failure
                && failure.status().getCode() == Status.Code.UNIMPLEMENTED;
    }

    /** Returns true if the node has no link that mirrors the requested cluster and namespace. An operator may still add one. */
    public static boolean isNotLinked(RegistryException error) {
        return error.reason() == ErrorReason.UNKNOWN_CLUSTER || error.reason() == ErrorReason.NAMESPACE_NOT_MIRRORED;
    }

    /** Returns true if other calls should avoid the node. NOT_READY does not count, because it may describe only one mirror. */
    public static boolean isNodeUnhealthy(RegistryException error) {
        return GrpcExceptionMapper.isNodeUnhealthy(error) && error.reason() != ErrorReason.NOT_READY;
    }
}
