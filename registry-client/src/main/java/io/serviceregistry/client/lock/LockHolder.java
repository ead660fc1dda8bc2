package io.serviceregistry.client.lock;

/**
 * The holder of a lock, or the leader of an election, as the registry reports it.
 *
 * @param name the name of the lock
 * @param sessionId the session that holds the lock
 * @param value the value that the holder has published
 * @param token the holder's fencing token
 * @param waiters the number of sessions that waited for the lock when it was read
 */
public record LockHolder(String name, long sessionId, String value, long token, int waiters) {}
