package io.serviceregistry.node.raft.workaround.election;

import io.serviceregistry.node.raft.reflect.RatisInternals;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.util.TimeDuration;

/**
 * Lengthens Ratis' election timeouts while an election is slow or fails repeatedly. Thread-safe, never blocks.
 *
 * <p>A round includes the voters' fsyncs, but Ratis 3.3.1 limits it to the fixed election timeout, so slow disks prevent every election.
 * The extension follows this node's own fsync time, and doubles from the third consecutive term without a working leader. It ends when
 * an entry of the current term is applied. Failed pre-votes do not count, so a partition does not delay the election that follows it.
 *
 * <p>The minimum grows only for a candidate, because in other roles it sets the heartbeat interval. The maximum also spreads the
 * candidacies of the followers, which split the vote if they start within one fsync of each other.
 */
public final class ElectionBackoff implements DivisionProperties {
    /** Limits how long a cluster stays without a leader after its disks have recovered. */
    static final long MAX_EXTENSION_MILLIS = 10_000;

    /** A voter may have to finish a write, then store the term, and then store its vote. */
    private static final int WRITES_PER_ROUND = 3;

    /** One split vote takes two terms, and is no sign of slowness. */
    private static final int ORDINARY_TERMS = 2;

    /** Enough for the shortest election timeout to reach the maximum extension. */
    private static final int MAX_DOUBLINGS = 7;

    private final RaftProperties properties;
    private final TimeDuration min;
    private final TimeDuration max;
    private final TimeDuration firstMin;
    private final TimeDuration firstMax;
    private final TimeDuration sleep;
    private final TimeDuration slowness;
    private final BooleanSupplier isCandidate;
    private final LongSupplier appliedTerm;
    private long lastTerm;
    private int terms;
    private volatile long extensionMillis;

    ElectionBackoff(RaftProperties properties, BooleanSupplier isCandidate, LongSupplier appliedTerm) {
        this.properties = properties;
        this.min = Rpc.timeoutMin(properties);
        this.max = Rpc.timeoutMax(properties);
        this.firstMin = Rpc.firstElectionTimeoutMin(properties);
        this.firstMax = Rpc.firstElectionTimeoutMax(properties);
        this.sleep = Rpc.sleepTime(properties);
        this.slowness = Rpc.slownessTimeout(properties);
        this.isCandidate = isCandidate;
        this.appliedTerm = appliedTerm;
    }

    /** Replaces the timeouts of a member that has no role yet. */
    public static ElectionBackoff install(RaftServer.Division division) {
        ElectionBackoff backoff = new ElectionBackoff(
                division.getRaftServer().getProperties(),
                () -> division.getInfo().isCandidate(),
                () -> division.getStateMachine().getLastAppliedTermIndex().getTerm());
        RatisInternals.resolve().replaceTimeouts(division, backoff);
        return backoff;
    }

    /** Records that this node has stored a term or a vote, and how long that took. */
    public synchronized void onVoteWritten(long term, Duration duration) {
        if (term > lastTerm) {
            terms = appliedTerm.getAsLong() >= lastTerm ? 1 : terms + 1;
            lastTerm = term;
        }
        long growthMillis = terms <= ORDINARY_TERMS
                ? 0
                : min.toLong(TimeUnit.MILLISECONDS) << Math.min(terms - ORDINARY_TERMS, MAX_DOUBLINGS);
        long millis = Math.min(
                MAX_EXTENSION_MILLIS, Math.max(extensionMillis, growthMillis + WRITES_PER_ROUND * duration.toMillis()));
        extensionMillis = millis;
        // Ratis reads these instead until the node has had a leader, or has returned to the follower role.
        Rpc.setFirstElectionTimeoutMax(properties, extend(firstMax, 2 * millis));
        Rpc.setFirstElectionTimeoutMin(properties, extend(firstMin, millis));
    }

    @Override
    public TimeDuration minRpcTimeout() {
        return extensionMillis > 0 && isCandidate.getAsBoolean() ? extend(min, extensionMillis) : min;
    }

    @Override
    public TimeDuration maxRpcTimeout() {
        return extensionMillis == 0 || endIfElected() ? max : extend(max, 2 * extensionMillis);
    }

    @Override
    public TimeDuration rpcSleepTime() {
        return sleep;
    }

    @Override
    public TimeDuration rpcSlownessTimeout() {
        return slowness;
    }

    /** A candidate keeps its extension, because Ratis fails if the maximum is below the minimum that it has just read. */
    private synchronized boolean endIfElected() {
        if (appliedTerm.getAsLong() >= lastTerm && !isCandidate.getAsBoolean()) {
            extensionMillis = 0;
        }
        return extensionMillis == 0;
    }

    private static TimeDuration extend(TimeDuration timeout, long millis) {
        return TimeDuration.valueOf(timeout.toLong(TimeUnit.MILLISECONDS) + millis, TimeUnit.MILLISECONDS);
    }
}
