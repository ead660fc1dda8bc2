package io.serviceregistry.node.identity;

/**
 * The id of a voter in the Raft configuration. A member that joined at feature level 10 or later has the id {@code n2@INDEX-INCARNATION},
 * so Raft regards each of its data directories as a different server. Every other member has only its node id.
 *
 * @param joinIndex the leader's commit index when it invited the directory, or 0 if the voter has only a node id
 * @param incarnation the random id of the data directory; not part of the id if {@code joinIndex} is 0
 */
public record VoterId(String nodeId, long joinIndex, String incarnation) {
    public static VoterId parse(String text) {
        int at = text.indexOf('@');
        if (at < 0) {
            return new VoterId(text, 0, "");
        }
        int dash = text.indexOf('-', at);
        return new VoterId(text.substring(0, at), Long.parseLong(text, at + 1, dash, 10), text.substring(dash + 1));
    }

    /** Returns the node id in a voter id, which is the name that users, certificates and addresses refer to. */
    public static String nodeIdOf(String voterId) {
        int at = voterId.indexOf('@');
        return at < 0 ? voterId : voterId.substring(0, at);
    }

    @Override
    public String toString() {
        return joinIndex == 0 ? nodeId : nodeId + '@' + joinIndex + '-' + incarnation;
    }
}
