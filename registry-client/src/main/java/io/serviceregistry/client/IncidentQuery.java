package io.serviceregistry.client;

/**
 * A query for one page of the lost instances, or of the services in self-preservation.
 *
 * @param namespace the namespace. Empty means all namespaces, or the default one if a service is given
 * @param service the name of the service, or empty for all services
 * @param zone the zone of the instances, or empty for all zones
 * @param pageSize the maximum number of results, 1 to 1,000
 * @param pageToken the token from the previous page, or empty for the first page
 * @param read the consistency of the read
 */
public record IncidentQuery(
        String namespace, String service, String zone, int pageSize, String pageToken, ReadOptions read) {
    public IncidentQuery {
        if (pageSize <= 0) {
            throw new IllegalArgumentException("pageSize: " + pageSize + " (expected: > 0)");
        }
    }
}
