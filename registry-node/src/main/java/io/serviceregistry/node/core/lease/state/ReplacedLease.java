package io.serviceregistry.node.core.lease.state;

import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.lease.LeaseOwner;

/** A lease that was replaced by a newer registration of its instance. */
public record ReplacedLease(long id, LeaseOwner owner) implements Fingerprint.Part {
    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(id).add(owner);
    }
}
