package io.serviceregistry.node.membership.address;

import io.serviceregistry.node.config.cluster.NodeAddresses;
import java.util.Comparator;

/** The announced addresses of a node. {@code generation} starts at 1, and is higher in each later announcement for the same node. */
public record AddressBookEntry(String nodeId, long generation, NodeAddresses addresses) {
    private static final Comparator<AddressBookEntry> BY_AGE =
            Comparator.comparingLong(AddressBookEntry::generation).thenComparing(AddressBookEntry::addresses);

    /** Returns true if this entry supersedes the other. All nodes break a tie between equal generations in the same way. */
    boolean isNewerThan(AddressBookEntry other) {
        return BY_AGE.compare(this, other) > 0;
    }
}
