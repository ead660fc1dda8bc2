package io.serviceregistry.node.core.catalog;

import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.HeapSize;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.lease.ExpiryPolicy;
import io.serviceregistry.node.core.lease.Lease;
import io.serviceregistry.node.core.lease.LeaseOwner;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;

/** The identity of an instance. Registrations with equal keys always refer to the same instance. */
public record InstanceKey(ServiceKey service, String instanceId) implements Comparable<InstanceKey>, LeaseOwner {
    public static InstanceKey of(String namespace, String service, String instanceId) {
        return new InstanceKey(new ServiceKey(namespace, service), instanceId);
    }

    /** Returns the key of the instance that owns a lease. The owner must be an instance. */
    public static InstanceKey ownerOf(Lease lease) {
        return (InstanceKey) lease.owner();
    }

    @Override
    public ExpiryPolicy expiryPolicy() {
        return ExpiryPolicy.PRESERVABLE;
    }

    @Override
    public RequiredPermission renewalPermission() {
        return RequiredPermission.of(AccessVerb.REGISTER, service);
    }

    /** Orders by service, then by instance id. Avoids a comparator chain for speed, as {@link ServiceKey} does. */
    @Override
    public int compareTo(InstanceKey other) {
        int byService = service.compareTo(other.service);
        return byService != 0 ? byService : instanceId.compareTo(other.instanceId);
    }

    @Override
    public long heapBytes() {
        return HeapSize.of(service) + HeapSize.of(instanceId);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(service).add(instanceId);
    }

    @Override
    public String toString() {
        return service.toString() + '/' + instanceId;
    }
}
