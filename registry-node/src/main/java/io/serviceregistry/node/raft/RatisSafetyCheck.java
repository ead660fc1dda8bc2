package io.serviceregistry.node.raft;

import io.serviceregistry.node.raft.workaround.PatchedRatisRpcType;
import java.io.File;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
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

    /** A constraint on one Ratis property, with the text that describes the expected value. */
    private record Rule(
            String key, Function<RaftProperties, Object> value, Predicate<RaftProperties> holds, String expected) {}

    /**
     * Checks all safety rules.
     *
     * @throws IllegalStateException for the first unsafe property, with its key, its value and the expected value
     */
    static void require(RaftProperties properties, RaftSettings settings) {
        for (Rule rule : rules(settings)) {
            if (!rule.holds().test(properties)) {
                throw new IllegalStateException(
                        rule.key() + ": " + rule.value().apply(properties) + " (expected: " + rule.expected() + ')');
            }
        }
    }

    private static List<Rule> rules(RaftSettings settings) {
        File storage = settings.storageDir().toFile();
        return List.of(
                // Acknowledged writes must be durable.
                is(
                        RaftServerConfigKeys.STORAGE_DIR_KEY,
                        RaftServerConfigKeys::storageDir,
                        List.of(storage),
                        "only the node's own directory, as the default is a temporary one"),
                is(Log.USE_MEMORY_KEY, Log::useMemory, false, "a log on the disk"),
                is(
                        Log.UNSAFE_FLUSH_ENABLED_KEY,
                        Log::unsafeFlushEnabled,
                        false,
                        "entries must be fsynced before they are acknowledged"),
                is(
                        Log.ASYNC_FLUSH_ENABLED_KEY,
                        Log::asyncFlushEnabled,
                        false,
                        "a flush that fails must not count as done"),
                is(
                        Log.APPEND_ENTRIES_COMPOSE_ENABLED_KEY,
                        Log::appendEntriesComposeEnabled,
                        false,
                        "a follower could acknowledge an entry of another term"),
                is(
                        Log.CORRUPTION_POLICY_KEY,
                        Log::corruptionPolicy,
                        Log.CorruptionPolicy.EXCEPTION,
                        "damaged entries are never dropped"),
                is(
                        Log.LOG_METADATA_ENABLED_KEY,
                        Log::logMetadataEnabled,
                        false,
                        "Ratis must not add metadata entries to the log"),
                // Reads must not be stale.
                is(
                        Read.OPTION_KEY,
                        Read::option,
                        Read.Option.DEFAULT,
                        "Ratis' own read index serves stale reads after a pause"),
                is(
                        Read.LEADER_LEASE_ENABLED_KEY,
                        Read::leaderLeaseEnabled,
                        false,
                        "votes are granted in spite of a lease"),
                // Elections and membership.
                new Rule(
                        Rpc.TIMEOUT_MAX_KEY,
                        Rpc::timeoutMax,
                        properties -> Rpc.timeoutMax(properties).compareTo(Rpc.timeoutMin(properties)) > 0,
                        "> " + Rpc.TIMEOUT_MIN_KEY),
                new Rule(
                        Rpc.FIRST_ELECTION_TIMEOUT_MAX_KEY,
                        Rpc::firstElectionTimeoutMax,
                        properties -> Rpc.firstElectionTimeoutMax(properties)
                                        .compareTo(Rpc.firstElectionTimeoutMin(properties))
                                > 0,
                        "> " + Rpc.FIRST_ELECTION_TIMEOUT_MIN_KEY),
                is(
                        LeaderElection.PRE_VOTE_KEY,
                        LeaderElection::preVote,
                        true,
                        "a rejoining node must not depose a leader"),
                is(
                        LeaderElection.MEMBER_MAJORITY_ADD_KEY,
                        LeaderElection::memberMajorityAdd,
                        false,
                        "new members must not outvote the old ones at once"),
                new Rule(
                        RaftServerConfigKeys.CLOSE_THRESHOLD_KEY,
                        RaftServerConfigKeys::closeThreshold,
                        properties ->
                                RaftServerConfigKeys.closeThreshold(properties).compareTo(ONE_DAY) >= 0,
                        ">= 1d: a pause must not close the member"),
                is(
                        RaftConfigKeys.Rpc.TYPE_KEY,
                        RatisSafetyCheck::rpcType,
                        PatchedRatisRpcType.class.getName(),
                        "the interceptors of the Raft port require gRPC"),
                // Snapshots and log purging.
                is(
                        Snapshot.AUTO_TRIGGER_ENABLED_KEY,
                        Snapshot::autoTriggerEnabled,
                        false,
                        "snapshots are taken by the node"),
                is(
                        Snapshot.TRIGGER_WHEN_STOP_ENABLED_KEY,
                        Snapshot::triggerWhenStopEnabled,
                        false,
                        "a leader can stall on a log that was purged at shutdown"),
                is(
                        Snapshot.TRIGGER_WHEN_REMOVE_ENABLED_KEY,
                        Snapshot::triggerWhenRemoveEnabled,
                        false,
                        "snapshots are taken by the node"),
                atLeast(
                        Snapshot.RETENTION_FILE_NUM_KEY,
                        Snapshot::retentionFileNum,
                        2,
                        "a snapshot may be in transfer to a follower"),
                is(
                        Log.Appender.INSTALL_SNAPSHOT_ENABLED_KEY,
                        Log.Appender::installSnapshotEnabled,
                        true,
                        "a follower that is only notified of a snapshot never catches up"),
                atLeast(
                        Log.PURGE_PRESERVATION_LOG_NUM_KEY,
                        Log::purgePreservationLogNum,
                        Math.max(1, settings.preservedEntries()),
                        "followers must catch up from the log after a short outage"),
                // Replication limits. The largest entry must fit every buffer: one that is too large for the appender
                // deposes the leader.
                new Rule(
                        Log.Appender.RETRY_POLICY_KEY,
                        Log.Appender::retryPolicy,
                        RatisSafetyCheck::alwaysBacksOff,
                        "a pause after any number of errors: a member may be down for months"),
                fits(Log.Appender.BUFFER_BYTE_LIMIT_KEY, Log.Appender::bufferByteLimit),
                fits(Log.QUEUE_BYTE_LIMIT_KEY, Log::queueByteLimit),
                fits(Write.BYTE_LIMIT_KEY, Write::byteLimit),
                new Rule(
                        Log.WRITE_BUFFER_SIZE_KEY,
                        Log::writeBufferSize,
                        properties -> Log.writeBufferSize(properties).getSize()
                                >= Log.Appender.bufferByteLimit(properties).getSize() + OVERHEAD_BYTES,
                        "> " + Log.Appender.BUFFER_BYTE_LIMIT_KEY + " by " + OVERHEAD_BYTES),
                new Rule(
                        GrpcConfigKeys.MESSAGE_SIZE_MAX_KEY,
                        RatisSafetyCheck::messageSize,
                        properties -> messageSize(properties).getSize()
                                >= Log.Appender.bufferByteLimit(properties).getSize() + (1 << 20),
                        "> " + Log.Appender.BUFFER_BYTE_LIMIT_KEY + " by 1MB"),
                new Rule(
                        RetryCache.EXPIRY_TIME_KEY,
                        RetryCache::expiryTime,
                        properties -> RetryCache.expiryTime(properties).getDuration() > 0
                                && RetryCache.expiryTime(properties).compareTo(ONE_MINUTE) <= 0,
                        "> 0 and <= 1min: it holds every entry of that time in memory"));
    }

    private static Rule is(String key, Function<RaftProperties, Object> value, Object safe, String why) {
        return new Rule(key, value, properties -> safe.equals(value.apply(properties)), safe + ": " + why);
    }

    private static Rule atLeast(String key, Function<RaftProperties, ? extends Number> value, long min, String why) {
        return new Rule(
                key, value::apply, properties -> value.apply(properties).longValue() >= min, ">= " + min + ": " + why);
    }

    private static Rule fits(String key, Function<RaftProperties, SizeInBytes> size) {
        long min = RatisReplicator.MAX_ENTRY_BYTES + OVERHEAD_BYTES;
        return new Rule(
                key,
                size::apply,
                properties -> size.apply(properties).getSize() >= min,
                ">= " + min + ": the largest entry must fit");
    }

    private static boolean alwaysBacksOff(RaftProperties properties) {
        return RetryPolicy.parse(Log.Appender.retryPolicy(properties), Log.Appender.RETRY_POLICY_KEY)
                .handleAttemptFailure(() -> Integer.MAX_VALUE)
                .getSleepTime()
                .isPositive();
    }

    private static SizeInBytes messageSize(RaftProperties properties) {
        return GrpcConfigKeys.messageSizeMax(properties, ignored -> {});
    }

    private static Object rpcType(RaftProperties properties) {
        return RaftConfigKeys.Rpc.type(properties, ignored -> {}).name();
    }
}
