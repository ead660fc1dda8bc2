package io.serviceregistry.node.raft.workaround;

import io.serviceregistry.node.raft.reflect.RatisInternals;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Corrects how Ratis 3.3.1 replaces a log appender that has thrown an exception ({@code LeaderStateImpl.restart}).
 *
 * <p>Ratis treats a voter as a joining node for the rest of the term. The leader then ignores a higher term from that voter, stops
 * replicating to it when a later join fails, and never signals it to start voting if it has just joined.
 *
 * <p>Ratis also does not replace the appender of a joining node. No follower appears to lag then, so the node becomes a voter that receives
 * no entries.
 */
final class AppenderRestartFix {
    private static final long RETRY_MILLIS = 100;

    private AppenderRestartFix() {}

    /** Marks a voter as caught up, as Ratis does at the start of a term. Must be called for each new appender. */
    static void keepVoter(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
        if (leader.isFollowerBootstrapping(follower) && isVoter(server, follower)) {
            RatisInternals.resolve().markCaughtUp(follower);
        }
    }

    /**
     * Returns true, after a delay, if a failed appender must run again because its follower is still joining. Failures can be transient:
     * Ratis changes the follower's next index without a lock, while the appender builds a request from it.
     */
    static boolean awaitRetry(LogAppender failed, MemberJoinTimeout timeout) {
        if (!failed.isRunning() || isVoter(failed.getServer(), failed.getFollower())) {
            return false;
        }
        timeout.check();
        try {
            var unused = failed.getEventAwaitForSignal().await(RETRY_MILLIS, TimeUnit.MILLISECONDS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static boolean isVoter(RaftServer.Division server, FollowerInfo follower) {
        return server.getRaftConf().getPeer(follower.getId()) != null;
    }
}
