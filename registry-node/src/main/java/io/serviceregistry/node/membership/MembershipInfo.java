package io.serviceregistry.node.membership;

import java.util.Collection;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The identity and membership state that a node reports to other nodes.
 *
 * @param configured the ids of the members in the node's configuration, with which it would bootstrap a cluster
 */
public record MembershipInfo(
        String nodeId, SortedSet<String> configured, MembershipRecord record, BootstrapConsent consent) {
    public MembershipInfo {
        configured = Collections.unmodifiableSortedSet(new TreeSet<>(configured));
    }

    public static MembershipInfo of(String nodeId, Collection<String> configured, MembershipRecord record) {
        return new MembershipInfo(nodeId, new TreeSet<>(configured), record, BootstrapConsent.ALWAYS);
    }
}
