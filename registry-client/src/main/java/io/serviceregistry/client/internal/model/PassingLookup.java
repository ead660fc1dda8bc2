package io.serviceregistry.client.internal.model;

import io.serviceregistry.client.EmptyReason;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.ServiceInstances;
import io.serviceregistry.client.ServiceQuery;
import java.util.List;

/**
 * A lookup with {@link InstanceFilter#PASSING}, which the API does not have. The client requests all healthy instances, and applies the zone
 * preference and the page after its filter, because a node would count the instances with a warning toward both. Immutable.
 */
public final class PassingLookup {
    private static final String TOKEN_PREFIX = "passing-after:";

    private final ServiceQuery query;
    private final String afterId;

    /** Throws {@link IllegalArgumentException} if the page token is not from such a lookup. */
    public PassingLookup(ServiceQuery query) {
        String token = query.page().token();
        if (!token.isEmpty() && !token.startsWith(TOKEN_PREFIX)) {
            throw new IllegalArgumentException("pageToken: " + token + " (expected: one from the same query)");
        }
        this.query = query;
        this.afterId = token.isEmpty() ? "" : token.substring(TOKEN_PREFIX.length());
    }

    /** Returns the query to send to a node. */
    public ServiceQuery request() {
        return query.withFilter(InstanceFilter.HEALTHY)
                .withPreferredZone("")
                .withLimit(0)
                .withPageToken("");
    }

    /** Returns the result of the lookup, given the response to {@link #request}. */
    public ServiceInstances select(ServiceInstances healthy) {
        List<Instance> passing =
                healthy.instances().stream().filter(Instance::passing).toList();
        List<Instance> preferred = passing.stream()
                .filter(each -> query.zone().isNone()
                        || each.spec().zone().equals(query.zone().name()))
                .toList();
        boolean spilledOver =
                !query.zone().isNone() && preferred.size() < query.zone().minInstances();
        List<Instance> matching = spilledOver ? passing : preferred;
        List<Instance> remaining = matching.stream()
                .filter(each -> each.key().instanceId().compareTo(afterId) > 0)
                .toList();
        int limit = query.page().limit();
        boolean more = limit > 0 && remaining.size() > limit;
        return new ServiceInstances(
                healthy.header(),
                healthy.service(),
                more ? remaining.subList(0, limit) : remaining,
                matching.isEmpty() ? healthy.whyEmpty().orElse(EmptyReason.FILTERED_OUT) : null,
                healthy.held(),
                healthy.total(),
                matching.size(),
                spilledOver,
                more ? TOKEN_PREFIX + remaining.get(limit - 1).key().instanceId() : "",
                healthy.otherNamespaces());
    }
}
