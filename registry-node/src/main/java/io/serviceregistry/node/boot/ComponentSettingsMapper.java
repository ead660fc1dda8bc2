package io.serviceregistry.node.boot;

import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.section.RaftConfig;
import io.serviceregistry.node.config.section.WatchConfig;
import io.serviceregistry.node.engine.EngineSettings;
import io.serviceregistry.node.membership.LocalMembership;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.raft.RaftSettings;
import io.serviceregistry.node.replication.FeatureLevelSupport;
import io.serviceregistry.node.replication.write.WriteBatchConfig;
import io.serviceregistry.node.replication.write.WriteQueueLimits;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.watch.WatchLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Converts the node's configuration into the settings of its components. */
final class ComponentSettingsMapper {
    /** Time to wait for another node to confirm a linearizable read before the request is retried. */
    private static final Duration READ_ATTEMPT_TIMEOUT = Duration.ofMillis(500);

    /** The heap of a busy node without data, which is mostly history. */
    private static final long HEAP_WITHOUT_DATA_BYTES = 128 << 20;

    private static final Set<String> INDEXING_APIS = Set.of("consul", "dns");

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

    static EngineSettings engine(NodeConfig config, Supplier<FeatureLevelSupport> levels) {
        WatchConfig watch = config.watch();
        WriteQueueLimits lanes = new WriteQueueLimits(
                config.limits().queueCommands(),
                config.limits().queueBytes(),
                config.kv().maxWritesPerSecond(),
                config.kv().maxBytesPerSecond());
        return new EngineSettings(
                config.self().id(),
                levels,
                config.agreement().intervalEntries(),
                new WatchLimits(watch.historyChanges(), watch.historyBytes(), watch.maxWatches()),
                WriteBatchConfig.of(config.lease().tick(), lanes, config.clusterSettings()),
                READ_ATTEMPT_TIMEOUT,
                config.auth().enforced(),
                config.kv().enabled() ? config.kv().limits() : null);
    }

    /**
     * Returns the highest limit on the size of all data that this node allows. The heap must hold the data twice while the node installs a
     * snapshot, and the indexes of the Consul API and of DNS can take as much again as the instances.
     */
    static long supportedDataBytes(NodeConfig config, long heapBytes) {
        if (config.limits().maxDataBytes() > 0) {
            return config.limits().maxDataBytes();
        }
        boolean indexed =
                config.compatApis().stream().anyMatch(api -> api.enabled() && INDEXING_APIS.contains(api.name()));
        return indexed ? heapBytes / 4 : Math.max(heapBytes / 4, (heapBytes - HEAP_WITHOUT_DATA_BYTES) / 2);
    }

    /** Returns the memory limits: a quarter of the heap for responses, and half for open calls (10,000 HTTP watches with 256 MiB). */
    static ResponseMemoryPool responseBudget(Executor executor, Clock clock) {
        long heap = Runtime.getRuntime().maxMemory();
        return new ResponseMemoryPool(heap / 4, heap / 2, executor, clock);
    }
}
