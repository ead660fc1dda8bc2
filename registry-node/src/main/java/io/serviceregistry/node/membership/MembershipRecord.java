package io.serviceregistry.node.membership;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The membership state of a node, as stored in its data directory.
 *
 * @param incarnation the random id of the data directory; a node that lost its directory gets a new one
 * @param bootstrapNodes the nodes that bootstrapped the cluster, each with its incarnation at that time; empty while the node is new, and never
 *     changed afterwards
 * @param restored the fingerprint of the state that the directory was restored to from a backup, or {@link #NOT_RESTORED}. Never changes
 * @param replacing true while this directory is replacing a lost one, until the node is a voter again. Not sent to other nodes
 * @param joinIndex see {@link VoterId}. Set by the first invitation, and not sent to other nodes with this record
 */
public record MembershipRecord(
        String incarnation,
        NodeMembershipPhase phase,
        SortedMap<String, String> bootstrapNodes,
        String restored,
        boolean replacing,
        long joinIndex) {
    public static final String NOT_RESTORED = "";

    public MembershipRecord {
        bootstrapNodes = Collections.unmodifiableSortedMap(new TreeMap<>(bootstrapNodes));
    }

    public MembershipRecord(
            String incarnation, NodeMembershipPhase phase, SortedMap<String, String> bootstrapNodes, String restored) {
        this(incarnation, phase, bootstrapNodes, restored, false, 0);
    }

    public static MembershipRecord restored(String incarnation, String fingerprint) {
        return new MembershipRecord(incarnation, NodeMembershipPhase.NEW, new TreeMap<>(), fingerprint);
    }

    /** Returns the hash that identifies the cluster's bootstrap. All members have the same one, also after upgrades and replacements. */
    public String bootstrapHash() {
        String directories = bootstrapNodes.entrySet().stream()
                .map(node -> node.getKey() + '=' + node.getValue())
                .collect(Collectors.joining(","));
        return UUID.nameUUIDFromBytes(directories.getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    public boolean isRestored() {
        return !restored.equals(NOT_RESTORED);
    }

    public static MembershipRecord fresh(String incarnation) {
        return new MembershipRecord(incarnation, NodeMembershipPhase.NEW, new TreeMap<>(), NOT_RESTORED);
    }

    public MembershipRecord asBootstrapNode(Map<String, String> bootstrapNodes) {
        return new MembershipRecord(incarnation, NodeMembershipPhase.FOUNDER, new TreeMap<>(bootstrapNodes), restored);
    }

    public MembershipRecord asJoined(Map<String, String> bootstrapNodes, long joinIndex) {
        return new MembershipRecord(
                incarnation, NodeMembershipPhase.JOINED, new TreeMap<>(bootstrapNodes), restored, replacing, joinIndex);
    }

    public MembershipRecord withReplacing(boolean replacing) {
        return new MembershipRecord(incarnation, phase, bootstrapNodes, restored, replacing, joinIndex);
    }

    public MembershipRecord asRemoved() {
        return new MembershipRecord(incarnation, NodeMembershipPhase.REMOVED, bootstrapNodes, restored);
    }
}
