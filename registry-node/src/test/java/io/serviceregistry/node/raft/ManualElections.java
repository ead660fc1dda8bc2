package io.serviceregistry.node.raft;

import java.io.IOException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.util.TimeDuration;

/**
 * Creates Raft members that start elections only on request, and stay the leader however late their followers respond. On a busy machine,
 * election timers mistake a starved thread for a dead node. Heartbeats and leadership transfers work as usual.
 */
public final class ManualElections {
    /** An election timeout that never expires in a test. Ratis stores it as an int of milliseconds. */
    private static final Duration NEVER = Duration.ofDays(10);

    private ManualElections() {}

    /** Creates a member without election timers for a complete node. */
    public static RatisNode member(RaftSettings settings, RaftDependencies surroundings) throws IOException {
        return new RatisNode(
                withoutPromptElection(settings),
                surroundings,
                settings.joins() ? List.of() : settings.members(),
                RatisNode.guards(settings.nodeId()),
                withoutRatisTimer(settings),
                LogEntryTransformer.IDENTITY);
    }

    /**
     * Disables Ratis' election timer. Keeps the minimum timeout, which sets the heartbeat interval and how long a follower denies pre-votes
     * after contact with its leader.
     */
    static RaftProperties withoutRatisTimer(RaftSettings settings) {
        RaftProperties properties = RatisProperties.of(settings);
        Rpc.setTimeoutMax(properties, millis(NEVER));
        Rpc.setFirstElectionTimeoutMin(properties, millis(NEVER.dividedBy(2)));
        Rpc.setFirstElectionTimeoutMax(properties, millis(NEVER));
        return properties;
    }

    static RaftSettings withoutPromptElection(RaftSettings settings) {
        return new RaftSettings(
                settings.clusterId(),
                settings.nodeId(),
                settings.members(),
                settings.joins(),
                settings.bindHost(),
                settings.storageDir(),
                NEVER.dividedBy(2),
                NEVER,
                settings.requestTimeout(),
                settings.snapshotEntries(),
                settings.snapshotCommands(),
                settings.snapshotLogBytes(),
                settings.snapshotInterval(),
                settings.preservedEntries(),
                settings.segmentBytes());
    }

    /**
     * Simulates the expiry of Ratis' election timer: a follower becomes a candidate and starts a pre-vote. Has no effect in other roles.
     */
    public static void triggerElection(RatisNode member) {
        RaftServer.Division division = member.division();
        synchronized (division) {
            if (!division.getInfo().getLifeCycleState().isRunning()
                    || !division.getInfo().isFollower()) {
                return;
            }
            try {
                Method triggerElection = division.getClass().getDeclaredMethod("changeToCandidate", boolean.class);
                triggerElection.setAccessible(true);
                triggerElection.invoke(division, false);
            } catch (ReflectiveOperationException e) {
                throw new LinkageError("Ratis has changed", e);
            }
        }
    }

    /** Returns whether the member is the leader, ready or not. May be called before the member has started. */
    public static boolean isLeader(RatisNode member) {
        return member.division().getInfo().isLeader();
    }

    static TimeDuration millis(Duration duration) {
        return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
    }
}
