package io.serviceregistry.node.raft.workaround.election;

import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.Timestamp;

/**
 * One uninterrupted period in which this node is a Raft candidate. Ratis reports only the current role and its age. A node that was a
 * follower in between is in a new period, which a thread of the earlier one must not mistake for its own. Thread-safe.
 */
public final class CandidacyPeriod {
    private final RaftServer.Division division;
    private final Timestamp created = Timestamp.currentTime();

    /** Captures the current candidacy period, if the node is a candidate. */
    public CandidacyPeriod(RaftServer.Division division) {
        this.division = division;
    }

    /** Returns whether the node has been a candidate ever since this object was created. Once false, it stays false. */
    public boolean isOngoing() {
        long ageMillis = created.elapsedTimeMs(); // read first, because the role keeps aging
        RoleInfoProto role = division.getInfo().getRoleInfoProto();
        return role.getRole() == RaftPeerRole.CANDIDATE && role.getRoleElapsedTimeMs() >= ageMillis;
    }
}
