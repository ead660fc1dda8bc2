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
 * Members that stand for election only when they are told to, and lead however late their followers answer. On a busy machine an election
 * timer takes a thread that waits for a processor for a dead node. Heartbeats and hand-overs are as ever.
 */
public final class CalledElections {
    /** Ratis draws a follower's timeout from up to this, and counts it in an int of milliseconds. */
    private static final Duration NEVER = Duration.ofDays(10);

    private CalledElections() {}

    /** Such a member, for a whole node. */
    public static RatisNode member(RaftSettings settings, RaftSurroundings surroundings) throws IOException {
        return new RatisNode(
                withoutPromptElection(settings),
                surroundings,
                settings.joins() ? List.of() : settings.members(),
                RatisNode.guards(settings.nodeId()),
                withoutRatisTimer(settings),
                EntryReading.AS_LOGGED);
    }

    /** The shortest timeout stays: it paces heartbeats, and for so long a follower refuses pre-votes after it has heard its leader. */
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

    /** Does what Ratis' timer does when it is due: a follower stands, and asks for pre-votes first. Any other stays what it is. */
    public static void stand(RatisNode member) {
        RaftServer.Division division = member.division();
        synchronized (division) {
            if (!division.getInfo().getLifeCycleState().isRunning()
                    || !division.getInfo().isFollower()) {
                return;
            }
            try {
                Method stand = division.getClass().getDeclaredMethod("changeToCandidate", boolean.class);
                stand.setAccessible(true);
                stand.invoke(division, false);
            } catch (ReflectiveOperationException e) {
                throw new LinkageError("Ratis has changed", e);
            }
        }
    }

    /** Ready or not; may be asked before the member has started. */
    public static boolean isLeader(RatisNode member) {
        return member.division().getInfo().isLeader();
    }

    static TimeDuration millis(Duration duration) {
        return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
    }
}
