package io.serviceregistry.node.engine;

import io.serviceregistry.node.core.kv.KeyValueLimits;
import io.serviceregistry.node.replication.FeatureLevelSupport;
import io.serviceregistry.node.replication.write.WriteBatchConfig;
import io.serviceregistry.node.watch.WatchLimits;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of one engine.
 *
 * @param levels the feature levels that the node accepts
 * @param digestInterval the number of log entries between the state digests recorded for consistency checks
 * @param readIndexTimeout how long another node may take to confirm a read before the request is retried
 * @param enforceAccess true if the node turns on the enforcement of access control when it is the leader
 * @param keyValueLimits the limits that the node proposes when it is the leader, or null if its key-value store is disabled
 */
public record EngineSettings(
        String nodeId,
        Supplier<FeatureLevelSupport> levels,
        int digestInterval,
        WatchLimits watches,
        WriteBatchConfig writes,
        Duration readIndexTimeout,
        boolean enforceAccess,
        @Nullable KeyValueLimits keyValueLimits) {}
