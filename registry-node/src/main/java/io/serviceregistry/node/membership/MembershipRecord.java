package io.serviceregistry.node.membership;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The membership state of a node, as stored in its data directory.
 *
 * @param incarnation the random id of the data directory; a node that lost its directory gets a new one
 * @param bootstrapNodes the nodes that bootstrapped the cluster, each with its incarnation at that time; empty while the node is new, and never
 *     changed afterwards
 * @param restored the fingerprint of the state that the directory was restored to from a backup, or {@link #NOT_RESTORED}. Never changes
 * @param replacing true while this directory is replacing a lost one, until the node is a voter again. Not sent to other nodes
 */
public record MembershipRecord(
        String incarnation,
        NodeMembershipPhase phase,
        SortedMap<String, String> bootstrapNodes,
        String restored,
        boolean replacing) {
    public static final String NOT_RESTORED = "";

    public MembershipRecord {
        bootstrapNodes = Collections.unmodifiableSortedMap(new TreeMap<>(bootstrapNodes));
    }

    public MembershipRecord(
            String incarnation, NodeMembershipPhase phase, SortedMap<String, String> bootstrapNodes, String restored) {
        this(incarnation, phase, bootstrapNodes, restored, false);
    }

    public static MembershipRecord restored(String incarnation, String fingerprint) {
        return new MembershipRecord(incarnation, NodeMembershipPhase.NEW, new TreeMap<>(), fingerprint);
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

    public MembershipRecord asJoined(Map<String, String> bootstrapNodes) {
        return new MembershipRecord(
                incarnation, NodeMembershipPhase.JOINED, new TreeMap<>(bootstrapNodes), restored, replacing);
    }

    public MembershipRecord withReplacing(boolean replacing) {
        return new MembershipRecord(incarnation, phase, bootstrapNodes, restored, replacing);
    }

    public MembershipRecord asRemoved() {
        return new MembershipRecord(incarnation, NodeMembershipPhase.REMOVED, bootstrapNodes, restored);
    }
}
