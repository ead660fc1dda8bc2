package io.serviceregistry.node.membership.address;

import io.serviceregistry.node.config.value.HostPort;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Exchanges address book entries with other nodes, which are identified only by address. Thread-safe and non-blocking. */
public interface AddressGossipClient extends AutoCloseable {
    /** Closes the connections to all addresses except the given ones. */
    void retainConnections(Set<HostPort> addresses);

    /**
     * Sends entries to the node at an address, regardless of its node id.
     *
     * @return the entries of that node; completes exceptionally if no node of this cluster responds in time
     */
    CompletableFuture<List<AddressBookEntry>> exchange(
            HostPort address, Collection<AddressBookEntry> entries, Duration timeout);

    @Override
    void close();
}
