package io.serviceregistry.node.raft;

import static org.apache.ratis.server.RaftServerConfigKeys.CLOSE_THRESHOLD_KEY;
import static org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION;

import io.serviceregistry.node.raft.reflect.RatisInternals;
import io.serviceregistry.node.raft.workaround.PatchedRatisRpcType;
import java.io.File;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.retry.RetryPolicy;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.LeaderElection;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.Read;
import org.apache.ratis.server.RaftServerConfigKeys.RetryCache;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.server.RaftServerConfigKeys.Snapshot;
import org.apache.ratis.server.RaftServerConfigKeys.Write;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * Prevents startup if a Ratis setting would break a durability, consistency or availability guarantee.
 *
 * <p>Checks the effective values, as Ratis reads them: an unset property has Ratis' default, and <code>${...}</code> in a value is expanded
 * from the environment or the system properties.
 */
final class RatisSafetyCheck {
    /** Allowance for the bytes that Ratis adds to an entry in a message or a log record. */
    static final long OVERHEAD_BYTES = 64 << 10;

    private static final TimeDuration ONE_DAY = TimeDuration.valueOf(1, TimeUnit.DAYS);
    private static final TimeDuration ONE_MINUTE = TimeDuration.valueOf(1, TimeUnit.MINUTES);

    private RatisSafetyCheck() {}

    /** Throws {@link IllegalStateException} for the first unsafe property, with its key, its value and the expected value. */
    static void require(RaftProperties properties, RaftSettings settings) {
        RatisInternals.resolve(); // fails if the workarounds do not fit this Ratis version
        requireDurableWrites(properties, settings.storageDir().toFile());
        requireFreshReads(properties);
        requireSafeElections(properties);
        requireSafeSnapshots(properties, settings.preservedEntries());
        requireReplicationLimits(properties);
    }

    private static void requireDurableWrites(RaftProperties p, File storage) {
        is(
                RaftServerConfigKeys.STORAGE_DIR_KEY,
                RaftServerConfigKeys.storageDir(p),
                List.of(storage),
                "only the node's own directory, as the default is a temporary one");
        is(Log.USE_MEMORY_KEY, Log.useMemory(p), false, "a log on the disk");
        is(
                Log.UNSAFE_FLUSH_ENABLED_KEY,
                Log.unsafeFlushEnabled(p),
                false,
                "entries must be fsynced before they are acknowledged");
        is(Log.ASYNC_FLUSH_ENABLED_KEY, Log.asyncFlushEnabled(p), false, "a flush that fails must not count as done");
        is(
                Log.APPEND_ENTRIES_COMPOSE_ENABLED_KEY,
                Log.appendEntriesComposeEnabled(p),
                false,
                "a follower could acknowledge an entry of another term");
        is(Log.CORRUPTION_POLICY_KEY, Log.corruptionPolicy(p), EXCEPTION, "damaged entries are never dropped");
        is(
                Log.LOG_METADATA_ENABLED_KEY,
                Log.logMetadataEnabled(p),
                false,
                "Ratis must not add metadata entries to the log");
    }

    private static void requireFreshReads(RaftProperties p) {
        is(
                Read.OPTION_KEY,
                Read.option(p),
                Read.Option.DEFAULT,
                "Ratis' own read index serves stale reads after a pause");
        is(Read.LEADER_LEASE_ENABLED_KEY, Read.leaderLeaseEnabled(p), false, "votes are granted in spite of a lease");
    }

    private static void requireSafeElections(RaftProperties p) {
        above(Rpc.TIMEOUT_MAX_KEY, Rpc.timeoutMax(p), Rpc.TIMEOUT_MIN_KEY, Rpc.timeoutMin(p));
        above(
                Rpc.FIRST_ELECTION_TIMEOUT_MAX_KEY,
                Rpc.firstElectionTimeoutMax(p),
                Rpc.FIRST_ELECTION_TIMEOUT_MIN_KEY,
                Rpc.firstElectionTimeoutMin(p));
        is(LeaderElection.PRE_VOTE_KEY, LeaderElection.preVote(p), true, "a rejoining node must not depose a leader");
        is(
                LeaderElection.MEMBER_MAJORITY_ADD_KEY,
                LeaderElection.memberMajorityAdd(p),
                false,
                "new members must not outvote the old ones at once");
        TimeDuration pause = RaftServerConfigKeys.closeThreshold(p);
        check(CLOSE_THRESHOLD_KEY, pause, pause.compareTo(ONE_DAY) >= 0, ">= 1d: a pause must not close the member");
        is(
                RaftConfigKeys.Rpc.TYPE_KEY,
                RaftConfigKeys.Rpc.type(p, ignored -> {}).name(),
                PatchedRatisRpcType.class.getName(),
                "the interceptors of the Raft port require gRPC");
    }

    private static void requireSafeSnapshots(RaftProperties p, long preservedEntries) {
        String byNode = "snapshots are taken by the node";
        is(Snapshot.AUTO_TRIGGER_ENABLED_KEY, Snapshot.autoTriggerEnabled(p), false, byNode);
        is(
                Snapshot.TRIGGER_WHEN_STOP_ENABLED_KEY,
                Snapshot.triggerWhenStopEnabled(p),
                false,
                "a leader can stall on a log that was purged at shutdown");
        is(Snapshot.TRIGGER_WHEN_REMOVE_ENABLED_KEY, Snapshot.triggerWhenRemoveEnabled(p), false, byNode);
        atLeast(
                Snapshot.RETENTION_FILE_NUM_KEY,
                Snapshot.retentionFileNum(p),
                2,
                "a snapshot may be in transfer to a follower");
        is(
                Log.Appender.INSTALL_SNAPSHOT_ENABLED_KEY,
                Log.Appender.installSnapshotEnabled(p),
                true,
                "a follower that is only notified of a snapshot never catches up");
        atLeast(
                Log.PURGE_PRESERVATION_LOG_NUM_KEY,
                Log.purgePreservationLogNum(p),
                Math.max(1, preservedEntries),
                "followers must catch up from the log after a short outage");
    }

    /** The largest entry must fit every buffer: one that is too large for the appender deposes the leader. */
    private static void requireReplicationLimits(RaftProperties p) {
        String retries = Log.Appender.retryPolicy(p);
        check(
                Log.Appender.RETRY_POLICY_KEY,
                retries,
                alwaysBacksOff(retries),
                "a pause after any number of errors: a member may be down for months");
        SizeInBytes batch = Log.Appender.bufferByteLimit(p);
        fits(Log.Appender.BUFFER_BYTE_LIMIT_KEY, batch);
        fits(Log.QUEUE_BYTE_LIMIT_KEY, Log.queueByteLimit(p));
        fits(Write.BYTE_LIMIT_KEY, Write.byteLimit(p));
        String aboveBatch = "> " + Log.Appender.BUFFER_BYTE_LIMIT_KEY + " by ";
        SizeInBytes buffer = Log.writeBufferSize(p);
        boolean bufferFits = buffer.getSize() >= batch.getSize() + OVERHEAD_BYTES;
        check(Log.WRITE_BUFFER_SIZE_KEY, buffer, bufferFits, aboveBatch + OVERHEAD_BYTES);
        SizeInBytes message = GrpcConfigKeys.messageSizeMax(p, ignored -> {});
        boolean messageFits = message.getSize() >= batch.getSize() + (1 << 20);
        check(GrpcConfigKeys.MESSAGE_SIZE_MAX_KEY, message, messageFits, aboveBatch + "1MB");
        TimeDuration expiry = RetryCache.expiryTime(p);
        boolean isShort = expiry.getDuration() > 0 && expiry.compareTo(ONE_MINUTE) <= 0;
        check(
                RetryCache.EXPIRY_TIME_KEY,
                expiry,
                isShort,
                "> 0 and <= 1min: it holds every entry of that time in memory");
    }

    private static void is(String key, Object value, Object safe, String why) {
        check(key, value, safe.equals(value), safe + ": " + why);
    }

    private static void above(String key, TimeDuration value, String minKey, TimeDuration min) {
        check(key, value, value.compareTo(min) > 0, "> " + minKey);
    }

    private static void atLeast(String key, long value, long min, String why) {
        check(key, value, value >= min, ">= " + min + ": " + why);
    }

    private static void fits(String key, SizeInBytes size) {
        long min = RatisReplicator.MAX_ENTRY_BYTES + OVERHEAD_BYTES;
        check(key, size, size.getSize() >= min, ">= " + min + ": the largest entry must fit");
    }

    private static void check(String key, Object value, boolean isSafe, String expected) {
        if (!isSafe) {
            throw new IllegalStateException(key + ": " + value + " (expected: " + expected + ')');
        }
    }

    private static boolean alwaysBacksOff(String retryPolicy) {
        return RetryPolicy.parse(retryPolicy, Log.Appender.RETRY_POLICY_KEY)
                .handleAttemptFailure(() -> Integer.MAX_VALUE)
                .getSleepTime()
                .isPositive();
    }
}
