package io.serviceregistry.client.internal.lock;

import io.serviceregistry.client.lock.DistributedLock;

/** A lock that was granted to a session of its own. */
record SessionLock(String name, long token, RenewedSession session) implements DistributedLock {
    @Override
    public String toString() {
        return "lock " + name + " with token " + token;
    }
}
