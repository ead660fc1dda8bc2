package io.serviceregistry.node.consumer;

import java.util.Comparator;

/**
 * The identity of a consumer. Comparable, so that a hash map stays fast if a client chooses addresses whose hashes collide.
 *
 * @param cluster the remote cluster whose mirror is read, or empty for the local catalog
 * @param reportedService the service that the client says it belongs to, or empty
 */
public record ConsumerId(
        String caller, String address, ConsumerProtocol protocol, String cluster, String reportedService)
        implements Comparable<ConsumerId> {
    private static final Comparator<ConsumerId> ORDER = Comparator.comparing(ConsumerId::address)
            .thenComparing(ConsumerId::caller)
            .thenComparing(ConsumerId::protocol)
            .thenComparing(ConsumerId::cluster)
            .thenComparing(ConsumerId::reportedService);

    @Override
    public int compareTo(ConsumerId other) {
        return ORDER.compare(this, other);
    }

    ConsumerId unnamed() {
        return new ConsumerId(caller, address, protocol, cluster, "");
    }

    String ipAddress() {
        return ConsumerProtocol.ipAddress(address);
    }

    int textLength() {
        return caller.length() + address.length() + cluster.length() + reportedService.length();
    }
}
