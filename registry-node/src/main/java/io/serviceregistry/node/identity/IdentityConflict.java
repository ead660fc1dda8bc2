package io.serviceregistry.node.identity;

import java.util.Collection;

/** The reasons why a data directory may not act as a member, although it has the member's cluster id and node id. */
public enum IdentityConflict {
    FOREIGN("belongs to another bootstrap of this cluster id"),
    SUPERSEDED("was superseded when the member was replaced"),
    OUTDATED_COPY("is an outdated copy: the member has since run on a newer one"),
    FORKED("has run with other copies of the members' directories"),
    BEFORE_RECOVERY("is from before the latest recovery of the cluster"),
    OTHER_RECOVERY("has another history, which a recovery separated from this one"),
    RECOVERED_BESIDE_CLUSTER("was recovered, but the former cluster or another recovery of it is running"),
    CLONE("is a copy of one on which another process is running");

    private final String cause;

    IdentityConflict(String cause) {
        this.cause = cause;
    }

    String describe(String nodeId) {
        return "the data directory of " + nodeId + ' ' + cause;
    }

    /** Returns the cause and the remedy for the operator of the rejected node. */
    String explain(String nodeId, Collection<String> reporters) {
        String replace = "move this directory aside, start " + nodeId
                + " with an empty one and with all members in cluster.members, and run registryctl members replace "
                + nodeId;
        String remedy = switch (this) {
            case FOREIGN, OTHER_RECOVERY ->
                "Check node.data-dir and the volume of every node, and restart those that run on a wrong directory. If the other nodes have the right data, "
                        + replace;
            case BEFORE_RECOVERY ->
                "This directory may have writes that the recovered cluster lacks. If clients use that cluster, stop this process, and run "
                        + nodeId + " on its recovered directory. If it has none, " + replace;
            case FORKED ->
                "Each side may have writes that the other lacks. Check node.data-dir and the volume of every node, and restart those that run on a copy. If the other nodes have the right data, "
                        + replace;
            case SUPERSEDED, OUTDATED_COPY ->
                "If it has served since then, it may have writes that the other nodes lack. Otherwise, stop this process, and run "
                        + nodeId + " on its current directory. If that is lost, " + replace
                        + ". If the current directories of a majority are lost, as after a restore of all volumes, stop all nodes."
                        + " Run registry-node with --salvage on each, and then with --recover on every member, from the result"
                        + " with the highest term and index";
            case RECOVERED_BESIDE_CLUSTER ->
                "That cluster may have writes that the backup lacks. If it is ready, join it: " + replace
                        + " (members add, if it is no member there)";
            case CLONE -> "Stop this process. To move a node, stop it before you copy its directory";
        };
        return describe(nodeId) + " (reported by " + String.join(", ", reporters) + "). " + remedy;
    }
}
