package io.serviceregistry.node.membership;

import io.serviceregistry.node.config.Address;
import io.serviceregistry.node.config.Cluster;
import io.serviceregistry.node.config.Member;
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
 * announced, the one in the Raft log, and the one in this node's configuration, which is the most recent if all nodes have moved at once.
 *
 * <p>{@link #run} must be called by one thread; the other methods are thread-safe.
 */
public final class AddressExchange implements Runnable, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AddressExchange.class);
    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(1);

    /** Number of rounds after which unchanged entries are sent to an address again. A node that moves announces that itself. */
    static final int ROUNDS_WITHOUT_NEWS = 10;

    private record Delivery(Map<String, AddressEntry> entries, long round) {}

    private final String nodeId;
    private final List<Cluster> sources;
    private final AddressBook book;
    private final AddressCalls others;
    private final Runnable moved;
    private final Map<Address, Delivery> delivered = new ConcurrentHashMap<>();
    private long round;

    /**
     * Creates the address gossip of a node.
     *
     * @param sources the member lists whose addresses are contacted
     * @param moved runs after received entries have changed the address book
     */
    public AddressExchange(
            String nodeId, List<Cluster> sources, AddressBook book, AddressCalls others, Runnable moved) {
        this.nodeId = nodeId;
        this.sources = List.copyOf(sources);
        this.book = book;
        this.others = others;
        this.moved = moved;
    }

    /** Runs one gossip round. Does not block. */
    @Override
    public void run() {
        Set<Address> addresses = sources.stream()
                .flatMap(source -> source.members().stream())
                .filter(member -> !member.id().equals(nodeId))
                .map(Member::peer)
                .collect(Collectors.toSet());
        others.keep(addresses);
        round++;
        Delivery next = new Delivery(book.entries(), round);
        delivered.keySet().retainAll(addresses);
        delivered
                .values()
                .removeIf(last -> round - last.round() >= ROUNDS_WITHOUT_NEWS
                        || !last.entries().equals(next.entries()));
        for (Address address : addresses) {
            if (!delivered.containsKey(address)) {
                var unused = others.exchange(address, next.entries().values(), ANSWER_WITHIN)
                        .thenAccept(told -> {
                            delivered.put(address, next);
                            hear(told);
                        });
            }
        }
    }

    /** Merges the address entries that another node sent, and returns this node's entries. */
    public Collection<AddressEntry> answer(Collection<AddressEntry> told) {
        hear(told);
        return book.entries().values();
    }

    private void hear(Collection<AddressEntry> told) {
        Map<String, AddressEntry> before = book.entries();
        if (book.hear(told)) {
            moved.run();
            book.entries().forEach((node, entry) -> report(before.get(node), entry));
        }
    }

    private static void report(@Nullable AddressEntry before, AddressEntry now) {
        if (before != null && !before.addresses().equals(now.addresses())) {
            LOG.info("Node {} changed its addresses: {}", now.nodeId(), now.addresses());
        }
    }

    @Override
    public void close() {
        others.close();
    }
}
