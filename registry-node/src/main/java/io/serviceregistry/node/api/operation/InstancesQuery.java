package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.operation.DiscoveryOperations.HealthFilter;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import java.util.Optional;

/**
 * A query for the instances of a namespace, across services.
 *
 * @param namespace empty for the default namespace
 * @param service restricts the query to one service, if present
 * @param selector in the syntax of {@code SelectorParser}; empty matches all
 * @param read the required read consistency
 */
public record InstancesQuery(
        String namespace,
        Optional<String> service,
        HealthFilter filter,
        String selector,
        ReadConsistencyParameters read) {}
