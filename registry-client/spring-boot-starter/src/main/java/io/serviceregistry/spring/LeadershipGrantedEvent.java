package io.serviceregistry.spring;

import io.serviceregistry.client.lock.DistributedLock;

/**
 * Published when this application has become the leader. Listeners run on the election's thread, and must return quickly. If one throws,
 * the application resigns.
 *
 * @param lock the lock of this leadership, with its fencing token
 */
public record LeadershipGrantedEvent(DistributedLock lock) {}
