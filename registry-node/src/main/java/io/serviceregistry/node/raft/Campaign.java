package io.serviceregistry.node.raft;

import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.Timestamp;

/**
 * One uninterrupted period in which this node is a Raft candidate. Ratis reports only the current role and its age. A node that was a
 * follower in between is in a new period, which a thread of the earlier one must not mistake for its own. Thread-safe.
 */
final class Campaign {
    private final RaftServer.Division division;
    private final Timestamp seen = Timestamp.currentTime();

    /** Captures the current candidacy period, if the node is a candidate. */
    Campaign(RaftServer.Division division) {
        this.division = division;
    }

    /** Returns whether the node has been a candidate ever since this object was created. Once false, it stays false. */
    boolean isOn() {
        long sinceSeenMillis = seen.elapsedTimeMs(); // read first, because the role keeps aging
        RoleInfoProto role = division.getInfo().getRoleInfoProto();
        return role.getRole() == RaftPeerRole.CANDIDATE && role.getRoleElapsedTimeMs() >= sinceSeenMillis;
    }
}
