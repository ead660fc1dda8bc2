package io.serviceregistry.node.replica;

import io.serviceregistry.node.replication.WriteConfig;
import io.serviceregistry.node.watch.WatchLimits;
import java.time.Duration;

/**
 * What may differ from one replica to the next.
 *
 * @param nodeId whose it is
 * @param supportedLevel the highest feature level that it understands
 * @param comparedEvery after so many entries its state is compared with that of the others
 * @param readAttempt how long another node may take to confirm a read before it is asked again
 * @param closes true when it closes the registry as its leader
 */
public record ReplicaSettings(
        String nodeId,
        int supportedLevel,
        int comparedEvery,
        WatchLimits watches,
        WriteConfig writes,
        Duration readAttempt,
        boolean closes) {}
