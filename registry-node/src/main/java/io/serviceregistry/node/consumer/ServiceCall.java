package io.serviceregistry.node.consumer;

import io.serviceregistry.node.core.common.ServiceKey;
import java.util.List;

/**
 * The use of one service by all clients that report the same service, or by the clients at one address that report none.
 *
 * @param reportedService the service that the clients say they belong to, or empty
 * @param address the address of one of the clients
 * @param target the service that they read, whose name is {@link ConsumerTracker#ALL_SERVICES} for a whole namespace
 * @param cluster the remote cluster whose mirror they read, or empty for the local catalog
 */
public record ServiceCall(String reportedService, String address, ServiceKey target, String cluster) {
    /** Maximum number of calls in each direction that a node reports. */
    public static final int MAX_REPORTED = 500;

    /**
     * The calls to and from one service that a node has recorded.
     *
     * @param truncated true if a list was cut off at {@link #MAX_REPORTED}
     */
    public record Report(List<ServiceCall> incoming, List<ServiceCall> outgoing, boolean truncated) {}
}
