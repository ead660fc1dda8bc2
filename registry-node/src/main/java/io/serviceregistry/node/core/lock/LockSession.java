package io.serviceregistry.node.core.lock;

import io.serviceregistry.node.core.common.Fingerprint;

/**
 * A session: a lease that holds locks and keys. When it is closed or expires, one command releases all of them.
 *
 * @param id the id of the session's lease
 * @param createdRevision the revision of the lock domain at which the session was opened
 */
public record LockSession(long id, SessionSpec spec, long createdRevision) implements Fingerprint.Part {
    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(id).add(spec).add(createdRevision);
    }
}
