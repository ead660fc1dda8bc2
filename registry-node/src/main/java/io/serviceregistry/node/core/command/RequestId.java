package io.serviceregistry.node.core.command;

/**
 * The idempotency key of a write request, identical across its retries.
 *
 * @param sequence the client's sequence number for the request, starting at 1
 * @param lowestPending the lowest sequence number for which the client awaits a response; outcomes of lower ones may be discarded
 * @param issuedAtMillis the registry time of the first attempt, or {@link #ISSUED_UNKNOWN} if the client had none
 */
public record RequestId(String clientId, long sequence, long lowestPending, long issuedAtMillis) {
    public static final long ISSUED_UNKNOWN = 0;

    /** The start of the client id that a node assigns to requests without one. Such an id does not distinguish the node's callers. */
    public static final String ASSIGNED_PREFIX = "node:";
}
