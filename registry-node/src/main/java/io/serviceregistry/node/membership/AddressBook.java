package io.serviceregistry.node.membership;

import io.serviceregistry.node.config.NodeAddresses;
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
    private final AddressStore store;
    private volatile SortedMap<String, AddressEntry> entries;

    /** Creates the address book of a node, with the entries loaded from the store. */
    public AddressBook(String self, AddressStore store) {
        this.self = self;
        this.store = store;
        SortedMap<String, AddressEntry> kept = new TreeMap<>();
        store.load().forEach(entry -> kept.put(entry.nodeId(), entry));
        this.entries = Collections.unmodifiableSortedMap(kept);
    }

    /** Returns all entries by node id. Returns the same map instance until an entry changes. */
    public SortedMap<String, AddressEntry> entries() {
        return entries;
    }

    /** Returns the addresses of a node, or empty if none were announced. */
    public Optional<NodeAddresses> find(String nodeId) {
        return Optional.ofNullable(entries.get(nodeId)).map(AddressEntry::addresses);
    }

    /** Sets the addresses of this node, or of a node that an operator adds, superseding all earlier entries for it. */
    public synchronized void say(String nodeId, NodeAddresses addresses) {
        AddressEntry former = entries.get(nodeId);
        if (former == null || !former.addresses().equals(addresses)) {
            put(new AddressEntry(nodeId, former == null ? 1 : former.generation() + 1, addresses));
        }
    }

    /** Merges the entries received from another node, and returns true if any entry changed. */
    public synchronized boolean hear(Collection<AddressEntry> heard) {
        SortedMap<String, AddressEntry> before = entries;
        heard.forEach(entry -> better(entry).ifPresent(this::put));
        return entries != before;
    }

    private Optional<AddressEntry> better(AddressEntry heard) {
        AddressEntry known = entries.get(heard.nodeId());
        if (known == null) {
            return entries.size() < MAX_ENTRIES ? Optional.of(heard) : Optional.empty();
        }
        if (heard.nodeId().equals(self)) {
            return answer(known, heard);
        }
        return heard.isNewerThan(known) ? Optional.of(heard) : Optional.empty();
    }

    /** Returns this node's entry with a corrected generation if a received entry has wrong addresses for it, or a higher generation. */
    private static Optional<AddressEntry> answer(AddressEntry own, AddressEntry heard) {
        if (heard.generation() < own.generation() || heard.equals(own)) {
            return Optional.empty();
        }
        boolean isSo = heard.addresses().equals(own.addresses());
        return Optional.of(new AddressEntry(own.nodeId(), heard.generation() + (isSo ? 0 : 1), own.addresses()));
    }

    private void put(AddressEntry entry) {
        SortedMap<String, AddressEntry> next = new TreeMap<>(entries);
        next.put(entry.nodeId(), entry);
        entries = Collections.unmodifiableSortedMap(next);
        store.keep(next.values());
    }
}
