package io.serviceregistry.node.service;

import io.serviceregistry.node.service.Discovery.Filter;
import java.util.Optional;

/**
 * A query for the instances of a namespace, across services.
 *
 * @param namespace empty for the default namespace
 * @param service restricts the query to one service, if present
 * @param selector in the syntax of {@code SelectorText}; empty matches all
 * @param read the required read consistency
 */
public record InstancesQuery(
        String namespace, Optional<String> service, Filter filter, String selector, ReadOptions read) {}
