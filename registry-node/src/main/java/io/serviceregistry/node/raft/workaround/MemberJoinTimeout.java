package io.serviceregistry.node.raft.workaround;

import io.serviceregistry.node.time.Clock;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Aborts the join of a node that has stopped responding.
 *
 * <p>Ratis 3.3.1 checks a join only when the node acknowledges entries, or when the leader has had no event for the maximum election
 * timeout ({@code LeaderStateImpl.EventProcessor}). Our leader writes entries more often than that. The join would last for the whole term,
 * and block membership changes and leadership transfers. Thread-safe.
 */
final class MemberJoinTimeout {
    private final LogAppender appender;
    private final Clock clock;
    private final long earliestNanos;

    MemberJoinTimeout(LogAppender appender, Clock clock) {
        this.appender = appender;
        this.clock = clock;
        this.earliestNanos = clock.monotonicNanos()
                + RaftServerConfigKeys.stagingTimeout(
                                appender.getServer().getRaftServer().getProperties())
                        .toLong(TimeUnit.NANOSECONDS);
    }

    /** Schedules Ratis' own check if the follower has been joining for longer than the timeout. A join that makes progress continues. */
    void check() {
        if (appender.getLeaderState().isFollowerBootstrapping(appender.getFollower())
                && clock.monotonicNanos() - earliestNanos >= 0) {
            appender.getLeaderState().onFollowerSuccessAppendEntries(appender.getFollower());
        }
    }
}
