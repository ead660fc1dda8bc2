package io.serviceregistry.node.core.lock;

import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import java.util.List;

/**
 * Acquires a lock if it is free. The outcome has the fencing token, or 0 if another session holds the lock. If the session already
 * holds the lock or waits for it, only its value is replaced.
 *
 * @param enqueue true to wait in the lock's queue if another session holds it
 */
public record AcquireLock(QualifiedName lock, long sessionId, String value, boolean enqueue) implements SessionCommand {
    @Override
    public List<Long> sessionIds() {
        return List.of(sessionId);
    }

    @Override
    public RequiredPermission requiredPermission() {
        return RequiredPermission.onName(AccessVerb.LOCK, lock);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(32).add(lock).add(sessionId).add(value).add(enqueue);
    }
}
