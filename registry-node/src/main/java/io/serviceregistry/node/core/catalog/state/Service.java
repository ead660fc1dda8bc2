package io.serviceregistry.node.core.catalog.state;

import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.common.HeapSize;
import io.serviceregistry.node.core.common.PersistentSortedMap;
import io.serviceregistry.node.core.common.ServiceKey;

/**
 * A service and its instances, of which there is at least one.
 *
 * @param instances the instances, sorted by id
 * @param lapsed the number of expired instances; derived, so that queries and self-preservation need not count them
 * @param modifiedRevision the revision of the last change to any of its instances, including removals
 * @param heapBytes the estimated heap of the service and its instances; derived by the state machine, and 0 elsewhere
 */
public record Service(
        ServiceKey key,
        PersistentSortedMap<String, Instance> instances,
        int lapsed,
        long modifiedRevision,
        long heapBytes) {
    public Service(ServiceKey key, PersistentSortedMap<String, Instance> instances, int lapsed, long modifiedRevision) {
        this(key, instances, lapsed, modifiedRevision, 0);
    }

    /** Returns the estimated heap of a service without its instances, with its entries in the indexes of zones. */
    static long ownBytes(ServiceKey key) {
        return 512 + HeapSize.of(key);
    }
}
