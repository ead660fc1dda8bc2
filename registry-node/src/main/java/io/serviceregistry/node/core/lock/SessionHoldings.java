package io.serviceregistry.node.core.lock;

import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.QualifiedName;
import java.util.Collection;

/** The locks that a session holds or waits for, and its keys. Both are sorted by name. */
public record SessionHoldings(Collection<LockClaim> claims, Collection<QualifiedName> keys) {
    /**
     * Returns the value for {@link CloseSession#ifEtag}. It omits the values of the locks and keys, because a session that rewrites
     * one constantly could otherwise never be closed.
     */
    public long etag() {
        Fingerprint fingerprint = new Fingerprint(0).add(claims.size());
        claims.forEach(claim -> fingerprint.add(claim.lock().name()).add(claim.token()));
        keys.forEach(key -> fingerprint.add(key.name()));
        return fingerprint.toEtag();
    }
}
