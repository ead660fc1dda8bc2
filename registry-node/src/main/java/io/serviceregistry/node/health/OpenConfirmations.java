package io.serviceregistry.node.health;

import io.serviceregistry.checks.HealthCheckEngine;
import io.serviceregistry.node.core.common.ServiceKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;

/**
 * The open confirmation requests to one node. One service may use two thirds of the limit, and one
 * namespace four fifths, so that a mass failure does not delay the confirmation of another one. Confined to the health check thread.
 */
final class OpenConfirmations {
    /** More requests would only queue on the other node. Checks that are already critical get half. */
    private static final int MAX_REQUESTS = HealthCheckEngine.MAX_CONCURRENT_PROBES;

    private static final int SERVICE_SHARE = 2;
    private static final int NAMESPACE_SHARE = 4;

    private final Set<Future<?>> requests = new HashSet<>();
    private final Map<ServiceKey, Integer> byService = new HashMap<>();
    private final Map<String, Integer> byNamespace = new HashMap<>();

    boolean hasRoom(ServiceKey service, boolean urgent) {
        int free = (urgent ? MAX_REQUESTS : MAX_REQUESTS / 2) - requests.size();
        return byService.getOrDefault(service, 0) < SERVICE_SHARE * free
                && byNamespace.getOrDefault(service.namespace(), 0) < NAMESPACE_SHARE * free;
    }

    void add(ServiceKey service, Future<?> request) {
        requests.add(request);
        byService.merge(service, 1, Integer::sum);
        byNamespace.merge(service.namespace(), 1, Integer::sum);
    }

    void remove(ServiceKey service, Future<?> request) {
        requests.remove(request);
        byService.computeIfPresent(service, (key, count) -> count == 1 ? null : count - 1);
        byNamespace.computeIfPresent(service.namespace(), (key, count) -> count == 1 ? null : count - 1);
    }

    void cancelAll() {
        List.copyOf(requests).forEach(request -> request.cancel(false));
    }
}
