package io.serviceregistry.node.protocol.eureka;

import io.serviceregistry.node.api.ApiOperations;
import io.serviceregistry.node.time.Clock;

/** The node components that the Eureka API depends on. */
public record EurekaContext(String clusterId, String namespace, ApiOperations operations, Clock clock) {}
