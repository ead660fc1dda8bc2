package io.serviceregistry.node.api.request;

import io.serviceregistry.node.core.catalog.ChangeReason;
import java.util.List;

/**
 * The filters of a query for recent catalog changes.
 *
 * @param service a substring of the service name; empty matches all
 * @param instanceId a substring of the instance id; empty matches all
 * @param reasons the change reasons to include; empty matches all
 * @param sinceMillis the earliest registry time, inclusive
 * @param untilMillis the latest registry time, inclusive; 0 for no limit
 */
public record RecentChangesQuery(
        String namespace,
        String service,
        String instanceId,
        List<ChangeReason> reasons,
        long sinceMillis,
        long untilMillis) {
    public RecentChangesQuery {
        reasons = List.copyOf(reasons);
    }
}
