package io.serviceregistry.node.membership.address;

import io.serviceregistry.node.config.cluster.NodeAddresses;
import java.util.Comparator;

/**
 * The announced addresses of a node.
 *
 * @param generation the version of the entry, starting at 1; a later announcement for the same node has a higher one
 */
public record AddressEntry(String nodeId, long generation, NodeAddresses addresses) {
    private static final Comparator<AddressEntry> BY_AGE =
            Comparator.comparingLong(AddressEntry::generation).thenComparing(AddressEntry::addresses);

    /** Returns true if this entry supersedes the other. All nodes break a tie between equal generations in the same way. */
    boolean isNewerThan(AddressEntry other) {
        return BY_AGE.compare(this, other) > 0;
    }
}
