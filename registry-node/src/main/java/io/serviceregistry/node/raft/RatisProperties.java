package io.serviceregistry.node.raft;

import io.serviceregistry.node.raft.storage.LogRecordFormat;
import io.serviceregistry.node.raft.storage.SnapshotDirectory;
import io.serviceregistry.node.raft.workaround.PatchedRatisRpcType;
import io.serviceregistry.node.raft.workaround.SnapshotTransfer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * Builds the Ratis configuration. Sets every relevant property explicitly, because several defaults would lose acknowledged writes, serve
 * stale reads or store data in a temporary directory.
 */
final class RatisProperties {
    private static final TimeDuration ONE_WEEK = TimeDuration.valueOf(7, TimeUnit.DAYS);

    private RatisProperties() {}

    static RaftProperties of(RaftSettings settings) {
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(
                properties, List.of(settings.storageDir().toFile()));
        setLog(properties, settings);
        setSnapshots(properties);
        setTimes(properties, settings);
        setTransport(properties, settings);
        RatisSafetyCheck.require(properties, settings);
        return properties;
    }

    private static void setLog(RaftProperties properties, RaftSettings settings) {
        // With compose enabled, a follower can acknowledge an entry of another term. Disabling it also doubles the
        // speed.
        Log.setAppendEntriesComposeEnabled(properties, false);
        Log.setLogMetadataEnabled(properties, false); // would cost an extra entry and fsync per commit
        Log.setUnsafeFlushEnabled(properties, false);
        Log.setAsyncFlushEnabled(properties, false);
        Log.setCorruptionPolicy(properties, Log.CorruptionPolicy.EXCEPTION); // never drop acknowledged entries
        // Entries become visible atomically, so readers need no lock and need not wait for a writer whose queue is
        // full. The lock would be acquired too late to protect votes; see AppendVoteOrderGuard.
        Log.setReadLockEnabled(properties, false);
        Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(settings.segmentBytes()));
        Log.setPreallocatedSize(properties, SizeInBytes.valueOf("1MB"));
        Log.setSegmentCacheNumMax(properties, 2);
        Log.setSegmentCacheSizeMax(properties, SizeInBytes.valueOf("64MB"));
        // The write buffer is direct memory, resident from startup. Ratis requires it to hold the largest entry.
        Log.setWriteBufferSize(
                properties,
                SizeInBytes.valueOf(LogRecordFormat.LARGEST_ENTRY.getSize() + RatisSafetyCheck.OVERHEAD_BYTES));
        Log.setPurgeUptoSnapshotIndex(properties, true); // a dead peer must not pin the log
        Log.setPurgePreservationLogNum(properties, settings.preservedEntries());
        // Purge as soon as possible: the gap counts entries, so large entries could retain any number of files.
        Log.setPurgeGap(properties, 1);
        Log.Appender.setBufferByteLimit(properties, LogRecordFormat.LARGEST_ENTRY);
        Log.Appender.setBufferElementLimit(
                properties, 1_024); // bounds what Ratis reads beyond a batch of CatchUpAppender
        Log.Appender.setSnapshotChunkSizeMax(properties, SizeInBytes.valueOf(SnapshotTransfer.CHUNK_BYTES));
        Log.Appender.setInstallSnapshotEnabled(properties, true);
        Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
        // By default Ratis backs off to five seconds, which delays a restarted follower: its first response, that it
        // lacks entries, counts as another error. After the last pair of the policy Ratis does not wait at all, so that
        // pair must never run out.
        Log.Appender.setRetryPolicy(properties, "10ms,20, 200ms," + Integer.MAX_VALUE);
        RaftServerConfigKeys.Write.setElementLimit(properties, 4_096);
        RaftServerConfigKeys.Write.setByteLimit(properties, SizeInBytes.valueOf("64MB"));
        // The state machine deduplicates requests itself.
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties, seconds(15));
    }

    private static void setSnapshots(RaftProperties properties) {
        // Ratis' own trigger would write snapshots on the apply thread. BackgroundSnapshots replaces it.
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, false);
        RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(properties, false);
        RaftServerConfigKeys.Snapshot.setTriggerWhenRemoveEnabled(properties, false);
        RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, SnapshotDirectory.RETAINED);
        RaftServerConfigKeys.Snapshot.setCreationGap(properties, 1);
    }

    private static void setTimes(RaftProperties properties, RaftSettings settings) {
        TimeDuration min = millis(settings.electionTimeoutMin().toMillis());
        TimeDuration max = millis(settings.electionTimeoutMax().toMillis());
        Rpc.setTimeoutMin(properties, min);
        Rpc.setTimeoutMax(properties, max);
        // A single-node cluster has no leader to wait for, so its first election starts sooner.
        double first = settings.members().size() == 1 ? 0.1 : 1;
        Rpc.setFirstElectionTimeoutMin(properties, min.multiply(first));
        Rpc.setFirstElectionTimeoutMax(properties, max.multiply(first));
        Rpc.setRequestTimeout(properties, millis(settings.requestTimeout().toMillis()));
        Rpc.setSlownessTimeout(properties, seconds(15));
        RaftServerConfigKeys.Notification.setNoLeaderTimeout(properties, seconds(10));
        RaftServerConfigKeys.LeaderElection.setPreVote(properties, true);
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, seconds(1));
        // Effectively disabled: after a JVM pause of this length, Ratis closes itself but leaves the process running.
        RaftServerConfigKeys.setCloseThreshold(properties, ONE_WEEK);
        RaftServerConfigKeys.setStagingTimeout(properties, seconds(60));
        RaftServerConfigKeys.setStagingCatchupGap(properties, 2_000);
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.DEFAULT);
        RaftServerConfigKeys.Read.setLeaderLeaseEnabled(properties, false);
    }

    private static void setTransport(RaftProperties properties, RaftSettings settings) {
        RaftConfigKeys.Rpc.setType(properties, new PatchedRatisRpcType());
        GrpcConfigKeys.Server.setHost(properties, settings.bindHost());
        GrpcConfigKeys.Server.setPort(properties, settings.self().raft().port());
        GrpcConfigKeys.Server.setHeartbeatChannel(properties, true); // Queued entries must not delay heartbeats.
        GrpcConfigKeys.Server.setLeaderOutstandingAppendsMax(properties, 16);
        GrpcConfigKeys.setFlowControlWindow(properties, SizeInBytes.valueOf("4MB"));
        GrpcConfigKeys.setMessageSizeMax(properties, SizeInBytes.valueOf("16MB"));
        RaftServerConfigKeys.ThreadPool.setProxyCached(properties, false);
        RaftServerConfigKeys.ThreadPool.setProxySize(properties, 8);
        RaftServerConfigKeys.ThreadPool.setServerCached(properties, false);
        RaftServerConfigKeys.ThreadPool.setServerSize(properties, 16);
        RaftServerConfigKeys.ThreadPool.setClientCached(properties, false);
        RaftServerConfigKeys.ThreadPool.setClientSize(properties, 8);
    }

    private static TimeDuration millis(long millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }

    private static TimeDuration seconds(long seconds) {
        return TimeDuration.valueOf(seconds, TimeUnit.SECONDS);
    }
}
