package io.serviceregistry.node.consumer;

import io.serviceregistry.node.core.common.ServiceKey;

/** Selects the first {@code limit} consumers of a service whose {@link ConsumerUsage#sortKey} is greater than {@code after}. */
public record ConsumerRange(ServiceKey service, String after, int limit) {}
