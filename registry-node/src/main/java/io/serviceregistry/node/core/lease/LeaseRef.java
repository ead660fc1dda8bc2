package io.serviceregistry.node.core.lease;

/** A lease id and the renewal count that the leader saw when it decided to expire the lease. */
public record LeaseRef(long id, long renewals) {}
