package io.serviceregistry.client.internal.call;

import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.RegistryException;

/** Classifies the errors of the methods of FederationService, which may describe a mirror instead of the responding node. */
public final class FederationErrors {

    private FederationErrors() {}

    /** Returns true if the node has no link that mirrors the requested cluster and namespace. An operator may still add one. */
    public static boolean isNotLinked(RegistryException error) {
        return error.reason() == ErrorReason.UNKNOWN_CLUSTER || error.reason() == ErrorReason.NAMESPACE_NOT_MIRRORED;
    }

    /** Returns true if other calls should avoid the node. NOT_READY does not count, because it may describe only one mirror. */
    public static boolean isNodeUnhealthy(RegistryException error) {
        return ErrorClassifier.isNodeUnhealthy(error) && error.reason() != ErrorReason.NOT_READY;
    }
}
