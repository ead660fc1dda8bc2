package io.serviceregistry.node.core.lock;

import io.serviceregistry.node.core.common.Fingerprint;

/**
 * A session: a lease that holds locks and keys. When it is closed or expires, one command releases all of them.
 *
 * @param id the id of the session's lease
 * @param createdRevision the revision of the lock domain at which the session was opened
 * @param opener the client id of the request that opened the session, or empty if it had none; never shown to callers
 * @param revoked true if another client has ended the session, which then only blocks its former locks until its lease expires
 */
public record LockSession(
        long id, SessionSpec spec, long createdRevision, String opener, boolean revoked, SessionOrigin origin)
        implements Fingerprint.Part {
    public LockSession asRevoked() {
        return new LockSession(id, spec, createdRevision, opener, true, origin);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(id).add(spec).add(createdRevision);
        if (revoked || !opener.isEmpty()) {
            fingerprint.add(opener).add(revoked);
        }
        if (!origin.equals(SessionOrigin.UNKNOWN)) {
            fingerprint.add(origin);
        }
    }
}
