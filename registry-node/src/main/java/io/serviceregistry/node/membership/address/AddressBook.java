package io.serviceregistry.node.membership.address;

import io.serviceregistry.node.config.cluster.NodeAddresses;
import java.util.Collection;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The addresses of the cluster's nodes, learned by gossip. Each node announces its own addresses with a generation number, which it
 * increments whenever they change. Nodes exchange all their entries, and the highest generation wins. A node can therefore learn all
 * addresses from any node that it reaches, even if all addresses in the Raft log are outdated.
 *
 * <p>If a node receives wrong addresses for itself with its own generation or a higher one, it raises its generation above that: it may
 * have lost its data directory, and with it the counter.
 *
 * <p>Thread-safe.
 */
public final class AddressBook {
    /** Maximum number of entries, for current and former members; many times the size of a cluster. */
    static final int MAX_ENTRIES = 64;

    private final String self;
    private final AddressBookStore store;
    private volatile SortedMap<String, AddressBookEntry> entries;

    public AddressBook(String self, AddressBookStore store) {
        this.self = self;
        this.store = store;
        SortedMap<String, AddressBookEntry> stored = new TreeMap<>();
        store.load().forEach(entry -> stored.put(entry.nodeId(), entry));
        this.entries = Collections.unmodifiableSortedMap(stored);
    }

    /** Returns all entries by node id. Returns the same map instance until an entry changes. */
    public SortedMap<String, AddressBookEntry> entries() {
        return entries;
    }

    /** Returns the addresses of a node, or empty if none were announced. */
    public Optional<NodeAddresses> find(String nodeId) {
        return Optional.ofNullable(entries.get(nodeId)).map(AddressBookEntry::addresses);
    }

    /** Sets the addresses of this node, or of a node that an operator adds, superseding all earlier entries for it. */
    public synchronized void announce(String nodeId, NodeAddresses addresses) {
        AddressBookEntry former = entries.get(nodeId);
        if (former == null || !former.addresses().equals(addresses)) {
            put(new AddressBookEntry(nodeId, former == null ? 1 : former.generation() + 1, addresses));
        }
    }

    /** Merges the entries received from another node, and returns true if any entry changed. */
    public synchronized boolean merge(Collection<AddressBookEntry> received) {
        SortedMap<String, AddressBookEntry> before = entries;
        received.forEach(entry -> findUpdate(entry).ifPresent(this::put));
        return entries != before;
    }

    private Optional<AddressBookEntry> findUpdate(AddressBookEntry received) {
        AddressBookEntry known = entries.get(received.nodeId());
        if (known == null) {
            return entries.size() < MAX_ENTRIES ? Optional.of(received) : Optional.empty();
        }
        if (received.nodeId().equals(self)) {
            return refute(known, received);
        }
        return received.isNewerThan(known) ? Optional.of(received) : Optional.empty();
    }

    /** Returns this node's entry with a corrected generation if a received entry has wrong addresses for it, or a higher generation. */
    private static Optional<AddressBookEntry> refute(AddressBookEntry own, AddressBookEntry received) {
        if (received.generation() < own.generation() || received.equals(own)) {
            return Optional.empty();
        }
        boolean isCorrect = received.addresses().equals(own.addresses());
        return Optional.of(
                new AddressBookEntry(own.nodeId(), received.generation() + (isCorrect ? 0 : 1), own.addresses()));
    }

    private void put(AddressBookEntry entry) {
        SortedMap<String, AddressBookEntry> next = new TreeMap<>(entries);
        next.put(entry.nodeId(), entry);
        entries = Collections.unmodifiableSortedMap(next);
        store.save(next.values());
    }
}
