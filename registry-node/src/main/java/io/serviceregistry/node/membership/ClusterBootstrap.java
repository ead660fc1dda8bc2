package io.serviceregistry.node.membership;

import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Decides from the other nodes' membership states whether a node with an empty data directory may bootstrap the cluster.
 *
 * <p>Such a node either starts for the first time, or has lost its disk with the entries that it acknowledged and the votes that it cast.
 * If it voted again after losing its disk, an acknowledged write could be lost. The node cannot distinguish the two cases locally. However,
 * the bootstrap nodes record each other's data directory ids (incarnations) before they first vote, so:
 *
 * <ul>
 *   <li>if a member lists <em>this</em> directory, this node is a bootstrap node and, since its directory is empty, has never voted: it
 *       bootstraps too;
 *   <li>if a member lists another directory for this node, or none, the cluster was bootstrapped without it: it waits to be added;
 *   <li>nodes bootstrap together only if none was restored from a backup, or all were restored to the same state;
 *   <li>if no node has bootstrapped yet, all configured members must respond first, since a missing one may belong to an existing cluster;
 *   <li>an empty cluster needs the {@link BootstrapConsent} of every node.
 * </ul>
 *
 * <p>Has no side effects.
 */
public final class ClusterBootstrap {
    /** Number of leading digits of a state fingerprint that messages show. */
    private static final int FINGERPRINT_DIGITS = 12;

    private ClusterBootstrap() {}

    public sealed interface Decision {}

    /** The node bootstraps the cluster together with the given nodes, which include itself. */
    public record Bootstrap(SortedMap<String, String> bootstrapNodes) implements Decision {}

    /** The node cannot decide yet whether to bootstrap. {@code reason} is human-readable. */
    public record Wait(String reason) implements Decision {}

    /** The cluster was bootstrapped without this data directory, so the node must wait to be added. {@code reason} is human-readable. */
    public record AwaitInvitation(String reason) implements Decision {}

    /**
     * Returns the next step for the new node {@code self}, given the states of the other nodes that responded.
     *
     * @param requested true if an operator is requesting the bootstrap from this node
     */
    public static Decision decide(MembershipInfo self, Collection<MembershipInfo> responses, boolean requested) {
        List<MembershipInfo> bootstrapNodes = responses.stream()
                .filter(other -> other.record().phase() != NodeMembershipPhase.NEW)
                .toList();
        for (MembershipInfo member : bootstrapNodes) {
            String known = member.record().bootstrapNodes().get(self.nodeId());
            if (!self.record().incarnation().equals(known)) {
                return new AwaitInvitation(member.nodeId() + " belongs to the cluster, which was bootstrapped "
                        + (known == null
                                ? "without " + self.nodeId()
                                : "with another data directory of " + self.nodeId()));
            }
        }
        for (MembershipInfo other : responses) {
            if (!other.record().restored().equals(self.record().restored())) {
                return new Wait(other.nodeId() + ' ' + origin(other) + ", " + self.nodeId() + ' ' + origin(self)
                        + ": all members of a restored cluster must be restored from the same backup");
            }
        }
        return bootstrapNodes.isEmpty()
                ? withConsent(self, responses, requested)
                : new Bootstrap(bootstrapNodes.get(0).record().bootstrapNodes());
    }

    private static String origin(MembershipInfo info) {
        String restored = info.record().restored();
        return info.record().isRestored()
                ? "was restored to state " + restored.substring(0, Math.min(FINGERPRINT_DIGITS, restored.length()))
                : "starts with an empty registry";
    }

    private static Decision withConsent(MembershipInfo self, Collection<MembershipInfo> responses, boolean requested) {
        Decision decision = bootstrapTogether(self, responses);
        if (self.record().isRestored()) {
            return decision; // the restore was the operator's request
        }
        List<MembershipInfo> nodes =
                Stream.concat(Stream.of(self), responses.stream()).toList();
        for (MembershipInfo node : nodes) {
            if (node.consent() == BootstrapConsent.NEVER) {
                return new Wait("the data directory is empty, and an existing cluster has called " + node.nodeId());
            }
        }
        if (requested || nodes.stream().allMatch(node -> node.consent() == BootstrapConsent.ALWAYS)) {
            return decision;
        }
        return new Wait("the data directory is empty. If the node has had data, check node.data-dir and its volume."
                + " To create a new, empty cluster, run 'registryctl cluster bootstrap'"
                + (decision instanceof Wait wait ? " (" + wait.reason() + ')' : ""));
    }

    private static Decision bootstrapTogether(MembershipInfo self, Collection<MembershipInfo> responses) {
        SortedMap<String, String> all = new TreeMap<>();
        all.put(self.nodeId(), self.record().incarnation());
        for (MembershipInfo other : responses) {
            if (!other.configured().equals(self.configured())) {
                return new Wait("cluster.members of " + other.nodeId() + " are " + other.configured()
                        + ", here they are " + self.configured());
            }
            all.put(other.nodeId(), other.record().incarnation());
        }
        SortedSet<String> missing = new TreeSet<>(self.configured());
        missing.removeAll(all.keySet());
        return missing.isEmpty()
                ? new Bootstrap(all)
                : new Wait("waits for " + String.join(", ", missing)
                        + ": all members must be reachable to bootstrap a cluster");
    }
}
