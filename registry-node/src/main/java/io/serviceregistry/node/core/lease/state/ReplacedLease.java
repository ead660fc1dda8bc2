package io.serviceregistry.node.core.lease.state;

import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.common.Fingerprint;

/** A lease that was replaced by a newer registration of its instance. */
public record ReplacedLease(long id, InstanceKey key) implements Fingerprint.Part {
    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(id).add(key);
    }
}
