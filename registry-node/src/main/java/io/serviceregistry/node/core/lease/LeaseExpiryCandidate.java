package io.serviceregistry.node.core.lease;

/** A lease id and the renewal count that the leader saw when it decided to expire the lease. */
public record LeaseExpiryCandidate(long id, long renewals) {}
