package io.serviceregistry.node.core.lease;

import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.permission.RequiredPermission;

/** The key of the resource that a lease keeps alive, such as an instance. Its domain registers a {@code LeaseOwnerHandler} for its class. */
public interface LeaseOwner extends Fingerprint.Part {
    /** Returns the expiry policy of the lease. It is not stored, so it must be a function of this key. */
    ExpiryPolicy expiryPolicy();

    /** Returns the permission that a caller needs to renew the lease. */
    RequiredPermission renewalPermission();

    /** Returns the estimated heap of this owner's names. */
    long heapBytes();
}
