package io.serviceregistry.node.consumer;

import io.serviceregistry.node.core.common.ServiceKey;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Selects the first {@code limit} consumers of a service whose {@link ConsumerUsage#sortKey} is greater than {@code after}.
 *
 * @param ownAddresses the addresses whose unnamed clients belong to the service, or null if the report needs no {@link ServiceCall calls}
 */
public record ConsumerRange(
        ServiceKey service,
        String after,
        int limit,
        @Nullable Set<String> ownAddresses) {
    /** The query for a node's {@link RequestCounts}, which selects no service. */
    public static final ConsumerRange REQUESTS = new ConsumerRange(new ServiceKey("", ""), "", 0);

    public ConsumerRange(ServiceKey service, String after, int limit) {
        this(service, after, limit, null);
    }

    /** Returns the query for the calls to and from a service, which selects no consumers. */
    public static ConsumerRange ofCalls(ServiceKey service, Set<String> ownAddresses) {
        return new ConsumerRange(service, "", 0, ownAddresses);
    }
}
