package io.serviceregistry.node.membership.address;

import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import java.util.List;
import java.util.Map;

/**
 * A view of the cluster members with their latest addresses from the address book. A member without an entry keeps its original addresses.
 * Thread-safe and non-blocking.
 */
public final class GossipedTopology implements ClusterTopology {
    private final ClusterTopology delegate;
    private final AddressBook book;
    private volatile Cached cached;

    /** {@code delegate} must return the same list instance until the members change, because the result is cached by identity. */
    public GossipedTopology(ClusterTopology delegate, AddressBook book) {
        this.delegate = delegate;
        this.book = book;
        this.cached = locate(delegate.members(), book.entries());
    }

    private record Cached(
            List<ClusterMember> members, Map<String, AddressBookEntry> entries, List<ClusterMember> located) {}

    @Override
    public String id() {
        return delegate.id();
    }

    @Override
    public String configuredId() {
        return delegate.configuredId();
    }

    @Override
    public List<ClusterMember> members() {
        List<ClusterMember> members = delegate.members();
        Map<String, AddressBookEntry> entries = book.entries();
        Cached last = cached;
        if (last.members() != members || last.entries() != entries) {
            last = locate(members, entries);
            cached = last;
        }
        return last.located();
    }

    private static Cached locate(List<ClusterMember> members, Map<String, AddressBookEntry> entries) {
        return new Cached(
                members,
                entries,
                members.stream().map(member -> locate(member, entries)).toList());
    }

    private static ClusterMember locate(ClusterMember member, Map<String, AddressBookEntry> entries) {
        AddressBookEntry entry = entries.get(member.id());
        return entry == null ? member : new ClusterMember(member.id(), entry.addresses());
    }
}
