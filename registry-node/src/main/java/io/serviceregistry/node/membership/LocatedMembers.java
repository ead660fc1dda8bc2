package io.serviceregistry.node.membership;

import io.serviceregistry.node.config.Cluster;
import io.serviceregistry.node.config.Member;
import java.util.List;
import java.util.Map;

/**
 * A view of the cluster members with their latest addresses from the address book. A member without an entry keeps its original addresses.
 * Thread-safe and non-blocking.
 */
public final class LocatedMembers implements Cluster {
    private final Cluster before;
    private final AddressBook book;
    private volatile Known known;

    /** {@code before} must return the same list instance until the members change, because the result is cached by identity. */
    public LocatedMembers(Cluster before, AddressBook book) {
        this.before = before;
        this.book = book;
        this.known = locate(before.members(), book.entries());
    }

    private record Known(List<Member> members, Map<String, AddressEntry> entries, List<Member> located) {}

    @Override
    public String id() {
        return before.id();
    }

    @Override
    public String configuredId() {
        return before.configuredId();
    }

    @Override
    public List<Member> members() {
        List<Member> members = before.members();
        Map<String, AddressEntry> entries = book.entries();
        Known last = known;
        if (last.members() != members || last.entries() != entries) {
            last = locate(members, entries);
            known = last;
        }
        return last.located();
    }

    private static Known locate(List<Member> members, Map<String, AddressEntry> entries) {
        return new Known(
                members,
                entries,
                members.stream().map(member -> locate(member, entries)).toList());
    }

    private static Member locate(Member member, Map<String, AddressEntry> entries) {
        AddressEntry entry = entries.get(member.id());
        return entry == null ? member : new Member(member.id(), entry.addresses());
    }
}
