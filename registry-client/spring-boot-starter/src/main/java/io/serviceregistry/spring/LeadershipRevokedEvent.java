package io.serviceregistry.spring;

/**
 * Published when this application is no longer the leader. On shutdown or resignation, the lock passes on only after the listeners have
 * returned. After a loss, another instance may be elected within 20% of the TTL.
 *
 * @param name the name of the election
 */
public record LeadershipRevokedEvent(String name) {}
