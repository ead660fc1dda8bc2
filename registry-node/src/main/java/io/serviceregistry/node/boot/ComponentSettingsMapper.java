package io.serviceregistry.node.boot;

import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.section.RaftConfig;
import io.serviceregistry.node.config.section.WatchConfig;
import io.serviceregistry.node.membership.LocalMembership;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.raft.RaftSettings;
import io.serviceregistry.node.replica.ReplicaSettings;
import io.serviceregistry.node.replication.FeatureLevelSupport;
import io.serviceregistry.node.replication.write.WriteBatchConfig;
import io.serviceregistry.node.replication.write.WriteQueueLimits;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.watch.WatchLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executor;

/** Converts the node's configuration into the settings of its components. */
final class ComponentSettingsMapper {
    /** Time to wait for another node to confirm a linearizable read before the request is retried. */
    private static final Duration READ_ATTEMPT_TIMEOUT = Duration.ofMillis(500);

    private ComponentSettingsMapper() {}

    static RaftSettings raft(NodeConfig config, LocalMembership membership, Path storage) {
        RaftConfig raft = config.raft();
        return new RaftSettings(
                config.cluster().id(),
                membership.voterId().toString(),
                config.cluster().members(),
                !membership.hasInitialVoters(),
                config.bind(config.self().raft()).host(),
                storage,
                raft.electionTimeoutMin(),
                raft.electionTimeoutMax(),
                raft.requestTimeout(),
                raft.snapshotEntries(),
                raft.snapshotCommands(),
                raft.snapshotBytes(),
                raft.snapshotInterval(),
                raft.preservedLogEntries(),
                raft.logSegmentBytes());
    }

    static ReplicaSettings replica(NodeConfig config, int supportedLevel) {
        WatchConfig watch = config.watch();
        WriteQueueLimits lanes = new WriteQueueLimits(
                config.limits().queueCommands(),
                config.limits().queueBytes(),
                config.kv().maxWritesPerSecond(),
                config.kv().maxBytesPerSecond());
        return new ReplicaSettings(
                config.node().id(),
                new FeatureLevelSupport(supportedLevel, !config.upgrade().autoFinalize()),
                config.agreement().intervalEntries(),
                new WatchLimits(watch.historyChanges(), watch.historyBytes(), watch.maxWatches()),
                WriteBatchConfig.of(config.lease().tick(), lanes, config.clusterSettings()),
                READ_ATTEMPT_TIMEOUT,
                config.auth().enforced(),
                config.kv().enabled() ? config.kv().limits() : null);
    }

    /** Returns the memory limits: a quarter of the heap for responses, and half for open calls (10,000 HTTP watches with 256 MiB). */
    static ResponseMemoryPool responseBudget(Executor executor, Clock clock) {
        long heap = Runtime.getRuntime().maxMemory();
        return new ResponseMemoryPool(heap / 4, heap / 2, executor, clock);
    }
}
