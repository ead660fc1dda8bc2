package io.serviceregistry.node.consumer;

import io.serviceregistry.node.core.common.ServiceKey;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Selects the first {@code limit} consumers of a service whose {@link ConsumerUsage#sortKey} is greater than {@code after}.
 *
 * @param byReportedService false to merge the rows that differ only in their reported service, as a node of release 1.1.0 expects
 * @param ownAddresses the addresses whose unnamed clients belong to the service, or null if the report needs no {@link ServiceCall calls}
 */
public record ConsumerRange(
        ServiceKey service,
        String after,
        int limit,
        boolean byReportedService,
        @Nullable Set<String> ownAddresses) {
    public ConsumerRange(ServiceKey service, String after, int limit, boolean byReportedService) {
        this(service, after, limit, byReportedService, null);
    }

    public ConsumerRange(ServiceKey service, String after, int limit) {
        this(service, after, limit, true);
    }

    /** Returns the query for the calls to and from a service, which selects no consumers. */
    public static ConsumerRange ofCalls(ServiceKey service, Set<String> ownAddresses) {
        return new ConsumerRange(service, "", 0, true, ownAddresses);
    }
}
