package io.serviceregistry.client;

import java.util.List;

/**
 * The size of a cluster's data, and one page of its namespaces. Sizes are estimates of the heap that the data occupies on each node.
 *
 * @param header the responding node and the revision of the response
 * @param dataSizeBytes the size of all data, including that which the caller may not see
 * @param maxDataSizeBytes the limit on the size of all data, or 0 below feature level 12
 * @param namespaces the namespaces that have data or a quota, sorted by name
 * @param largestServices up to ten of the largest services, largest first
 * @param nextPageToken the token that requests the next page, or empty on the last page
 */
public record UsagePage(
        AnswerHeader header,
        long dataSizeBytes,
        long maxDataSizeBytes,
        List<NamespaceUsage> namespaces,
        List<ServiceUsage> largestServices,
        String nextPageToken) {
    /** The usage and the quota of a namespace. A limit of 0 means that there is none. */
    public record NamespaceUsage(
            String namespace, long instances, long sizeBytes, long maxInstances, long maxSizeBytes) {}

    /** The number and the size of a service's instances. */
    public record ServiceUsage(String namespace, String service, long instances, long sizeBytes) {}

    public UsagePage {
        namespaces = List.copyOf(namespaces);
        largestServices = List.copyOf(largestServices);
    }

    /** Returns true if another page follows this one. */
    public boolean hasNext() {
        return !nextPageToken.isEmpty();
    }
}
