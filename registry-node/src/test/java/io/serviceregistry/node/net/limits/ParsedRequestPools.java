package io.serviceregistry.node.net.limits;

/** Gives tests access to the memory for large requests. */
public final class ParsedRequestPools {
    private ParsedRequestPools() {}

    /** Fills the pool of a quota. Throws {@link RequestMemoryException} if any request holds a part of it. */
    public static ParsedRequestPool.Reservation fill(ConnectionQuota quota) {
        ParsedRequestPool.Reservation all = quota.parsedRequests().open();
        all.growTo(quota.limits().requestMemoryBytes());
        return all;
    }
}
