package io.serviceregistry.client;

import java.time.Duration;

/**
 * The response to a successful registration.
 *
 * @param header the responding node, and the revision at which the instance was registered
 * @param leaseId the id of the lease to renew
 * @param ttl the granted TTL, or zero if the lease needs no renewals
 */
public record GrantedLease(AnswerHeader header, long leaseId, Duration ttl) {

    /** Returns the revision at which the instance was registered. */
    public long revision() {
        return header.revision();
    }
}
