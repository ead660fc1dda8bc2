package io.serviceregistry.node.core.lock;

import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import java.util.List;

/**
 * Releases a lock and passes it to the first waiter, or removes a waiting session from the lock's queue. If the session holds the lock and
 * its opener did not send the command, it acts like {@link CloseSession}.
 */
public record ReleaseLock(QualifiedName lock, long sessionId) implements SessionCommand {
    @Override
    public List<Long> sessionIds() {
        return List.of(sessionId);
    }

    @Override
    public RequiredPermission requiredPermission() {
        return RequiredPermission.onName(AccessVerb.LOCK, lock);
    }

    @Override
    public boolean isRemoval() {
        return true;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(33).add(lock).add(sessionId);
    }
}
