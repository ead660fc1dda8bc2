package io.serviceregistry.node.consumer;

import java.util.Comparator;

/**
 * The identity of a consumer. Comparable, so that a hash map stays fast if a client chooses addresses whose hashes collide.
 *
 * @param cluster the remote cluster whose mirror is read, or empty for the local catalog
 */
public record ConsumerId(String caller, String address, ConsumerProtocol protocol, String cluster)
        implements Comparable<ConsumerId> {
    private static final Comparator<ConsumerId> ORDER = Comparator.comparing(ConsumerId::address)
            .thenComparing(ConsumerId::caller)
            .thenComparing(ConsumerId::protocol)
            .thenComparing(ConsumerId::cluster);

    @Override
    public int compareTo(ConsumerId other) {
        return ORDER.compare(this, other);
    }

    String ipAddress() {
        return address.replace(ConsumerProtocol.DNS_ADDRESS_PREFIX, "");
    }

    int textLength() {
        return caller.length() + address.length() + cluster.length();
    }
}
