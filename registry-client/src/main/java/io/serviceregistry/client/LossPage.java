package io.serviceregistry.client;

import java.time.Instant;
import java.util.List;

/**
 * One page of the instances that were lost in the last hour, and have neither returned nor been replaced.
 *
 * @param header the responding node and the revision of the response
 * @param instances the instances, newest first
 * @param total the number of instances on all pages
 * @param massExpiries the mass expiries of the last hour, newest first
 * @param nextPageToken the token that requests the next page, or empty on the last page
 */
public record LossPage(
        AnswerHeader header, List<Loss> instances, int total, List<MassExpiry> massExpiries, String nextPageToken) {
    public LossPage {
        instances = List.copyOf(instances);
        massExpiries = List.copyOf(massExpiries);
    }

    /**
     * A lost instance.
     *
     * @param key the instance
     * @param zone its zone, or empty
     * @param endpoint the scheme, host and port of its first endpoint, or empty
     * @param at the time of the loss by the leader's clock
     * @param leaseExpired true if the lease expired, and false if a critical check removed the instance
     * @param removed true if the instance is no longer registered
     * @param held true if self-preservation retains it
     */
    public record Loss(
            InstanceKey key,
            String zone,
            String endpoint,
            Instant at,
            boolean leaseExpired,
            boolean removed,
            boolean held) {}

    /**
     * Lease expiries that are close enough in time to have one cause.
     *
     * @param summary a description, such as "342 leases expired in eu-1c"
     * @param first the time of the first expiry by the leader's clock
     * @param last the time of the last expiry so far
     * @param leases the number of instances
     * @param services the number of their services
     * @param zone the zone that at least 90 % of them share, or empty
     * @param service likewise the service, as "namespace/service"
     * @param host likewise the host
     */
    public record MassExpiry(
            String summary,
            Instant first,
            Instant last,
            int leases,
            int services,
            String zone,
            String service,
            String host) {}
}
