package io.serviceregistry.node.protocol.prometheus;

import com.linecorp.armeria.common.QueryParams;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.operation.DiscoveryOperations.HealthFilter;
import io.serviceregistry.node.api.operation.InstancesQuery;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The query of a Prometheus service discovery request. If {@code endpoint} is present, only endpoints of that name become targets. */
record ScrapeTargetParameters(InstancesQuery query, Optional<String> endpoint) {
    private static final String NAMESPACE = "namespace";
    private static final String SERVICE = "service";
    private static final String SELECTOR = "selector";
    private static final String FILTER = "filter";
    private static final String ENDPOINT = "endpoint";
    private static final List<String> NAMES = List.of(NAMESPACE, SERVICE, SELECTOR, FILTER, ENDPOINT);

    private static final Map<String, HealthFilter> FILTERS =
            Map.of("healthy", HealthFilter.HEALTHY, "alive", HealthFilter.ALIVE, "all", HealthFilter.ALL);

    /** Parses the query parameters. Unknown ones are rejected, because ignoring a misspelled filter would return too many targets. */
    static ScrapeTargetParameters read(QueryParams given) {
        for (String name : given.names()) {
            if (!NAMES.contains(name)) {
                throw new FieldValidationException(name, given.get(name, ""), "a known parameter: one of " + NAMES);
            }
            int times = given.getAll(name).size();
            if (times > 1) {
                throw FieldValidationException.describing(name, times + " of them", "at most one");
            }
        }
        InstancesQuery query = new InstancesQuery(
                given.get(NAMESPACE, ""),
                Optional.ofNullable(given.get(SERVICE)),
                filter(given.get(FILTER, "healthy")),
                given.get(SELECTOR, ""),
                ReadConsistencyParameters.LOCAL);
        return new ScrapeTargetParameters(query, Optional.ofNullable(given.get(ENDPOINT)));
    }

    private static HealthFilter filter(String text) {
        HealthFilter filter = FILTERS.get(text.toLowerCase(Locale.ROOT));
        if (filter == null) {
            throw new FieldValidationException(FILTER, text, "one of [healthy, alive, all]");
        }
        return filter;
    }
}
