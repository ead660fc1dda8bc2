package io.serviceregistry.node.core.lock;

import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.HeapSize;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.lease.ExpiryPolicy;
import io.serviceregistry.node.core.lease.LeaseOwner;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;

/**
 * The name of a session, which need not be unique. A caller needs the LOCK permission on this name to open, use, renew or close
 * the session.
 */
public record SessionName(QualifiedName name) implements LeaseOwner {
    @Override
    public ExpiryPolicy expiryPolicy() {
        return ExpiryPolicy.FINAL;
    }

    @Override
    public RequiredPermission renewalPermission() {
        return RequiredPermission.onName(AccessVerb.LOCK, name);
    }

    @Override
    public long heapBytes() {
        return HeapSize.of(name);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(name);
    }
}
