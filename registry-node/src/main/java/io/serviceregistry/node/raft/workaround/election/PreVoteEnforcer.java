package io.serviceregistry.node.raft.workaround.election;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/**
 * Allows a candidate only one round of vote requests per pre-vote.
 *
 * <p>In a forced election, Ratis 3.3.1 skips the pre-vote in every round, not only in the first ({@code LeaderElection.skipPreVote}). A
 * candidate that gets no responses raises its term in each round, and deposes a healthy leader with every request that gets through. Ratis
 * has no call to cancel a candidacy, but a round in which no request can be sent has that effect: the candidate becomes a follower, and its
 * next election starts with a pre-vote. Thread-safe.
 */
public final class PreVoteEnforcer {
    private final RaftServer server;
    private long term;
    private boolean allowed;
    private @Nullable CandidacyPeriod lastCandidacy;

    public PreVoteEnforcer(RaftServer server) {
        this.server = server;
    }

    /** Returns whether the vote request may be sent. The result is the same for all voters of a round. */
    public synchronized boolean allow(RequestVoteRequestProto request) throws IOException {
        if (request.getPreVote()) {
            lastCandidacy = null;
            return true;
        }
        if (request.getCandidateTerm() > term) {
            term = request.getCandidateTerm();
            allowed = lastCandidacy == null || !lastCandidacy.isOngoing();
            lastCandidacy = new CandidacyPeriod(server.getDivision(
                    ProtoUtils.toRaftGroupId(request.getServerRequest().getRaftGroupId())));
        }
        return allowed && request.getCandidateTerm() == term; // requests of earlier rounds are obsolete
    }

    /** Returns whether the request is a binding one of the round in which this node is still a candidate. */
    public synchronized boolean isAwaited(RequestVoteRequestProto request) {
        return !request.getPreVote()
                && request.getCandidateTerm() == term
                && lastCandidacy != null
                && lastCandidacy.isOngoing();
    }
}
