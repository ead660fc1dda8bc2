package io.serviceregistry.node.consumer;

import io.serviceregistry.node.core.common.ServiceKey;

/**
 * Selects the first {@code limit} consumers of a service whose {@link ConsumerUsage#sortKey} is greater than {@code after}.
 *
 * @param byReportedService false to merge the rows that differ only in their reported service, as a node of release 1.1.0 expects
 */
public record ConsumerRange(ServiceKey service, String after, int limit, boolean byReportedService) {
    public ConsumerRange(ServiceKey service, String after, int limit) {
        this(service, after, limit, true);
    }
}
