package io.serviceregistry.node.membership.address;

import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.config.value.HostPort;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges node addresses with the other members in periodic rounds. Contacts every address at which a member may be: the one that it
 * announced (or else the one in the Raft log), and the one in this node's configuration, which is the most recent if all nodes have moved at once.
 *
 * <p>{@link #run} must be called by one thread; the other methods are thread-safe.
 */
public final class AddressGossip implements Runnable, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AddressGossip.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** Number of rounds after which unchanged entries are sent to an address again. A node that moves announces that itself. */
    static final int RESEND_ROUNDS = 10;

    private record Delivery(Map<String, AddressBookEntry> entries, long round) {}

    private final String nodeId;
    private final List<ClusterTopology> sources;
    private final AddressBook book;
    private final AddressGossipClient client;
    private final Runnable onChange;
    private final Map<HostPort, Delivery> delivered = new ConcurrentHashMap<>();
    private long round;

    /**
     * @param sources the member lists whose addresses are contacted
     * @param onChange runs after received entries have changed the address book
     */
    public AddressGossip(
            String nodeId,
            List<ClusterTopology> sources,
            AddressBook book,
            AddressGossipClient client,
            Runnable onChange) {
        this.nodeId = nodeId;
        this.sources = List.copyOf(sources);
        this.book = book;
        this.client = client;
        this.onChange = onChange;
    }

    /** Runs one gossip round. Does not block. */
    @Override
    public void run() {
        Set<HostPort> addresses = sources.stream()
                .flatMap(source -> source.members().stream())
                .filter(member -> !member.id().equals(nodeId))
                .map(ClusterMember::peer)
                .collect(Collectors.toSet());
        client.retainConnections(addresses);
        round++;
        Delivery next = new Delivery(book.entries(), round);
        delivered.keySet().retainAll(addresses);
        delivered
                .values()
                .removeIf(last ->
                        round - last.round() >= RESEND_ROUNDS || !last.entries().equals(next.entries()));
        for (HostPort address : addresses) {
            if (!delivered.containsKey(address)) {
                var unused = client.exchange(address, next.entries().values(), TIMEOUT)
                        .thenAccept(received -> {
                            delivered.put(address, next);
                            receive(received);
                        });
            }
        }
    }

    /** Merges the address entries that another node sent, and returns this node's entries. */
    public Collection<AddressBookEntry> onRequest(Collection<AddressBookEntry> received) {
        receive(received);
        return book.entries().values();
    }

    private void receive(Collection<AddressBookEntry> received) {
        Map<String, AddressBookEntry> before = book.entries();
        if (book.merge(received)) {
            onChange.run();
            book.entries().forEach((node, entry) -> logChange(before.get(node), entry));
        }
    }

    private static void logChange(@Nullable AddressBookEntry before, AddressBookEntry now) {
        if (before != null && !before.addresses().equals(now.addresses())) {
            LOG.info("Node {} changed its addresses: {}", now.nodeId(), now.addresses());
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
