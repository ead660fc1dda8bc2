package io.serviceregistry.bench.benchmark.fleet;

import io.serviceregistry.bench.benchmark.compare.BenchmarkedGrpcCluster;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the {@link FleetReplicaResult} of each phase. Must be created before the clients start. Not thread-safe. */
final class FleetReplicaMeter {
    private final BenchmarkedGrpcCluster cluster;
    private final ClientFleet fleet;
    private final long emptyHeapBytes;
    private int closedBefore;
    private int openedBefore;
    private @Nullable Double heapKibPerClient;
    private @Nullable Double votersReadySeconds;
    private @Nullable Double renewedAfterReadySeconds;

    FleetReplicaMeter(BenchmarkedGrpcCluster cluster, ClientFleet fleet) {
        this.cluster = cluster;
        this.fleet = fleet;
        emptyHeapBytes = heapBytes();
    }

    /** Records the times since the kill at which the voters were ready and all clients had renewed. */
    void recordRestart(double readySeconds, double renewedSeconds) {
        votersReadySeconds = readySeconds;
        renewedAfterReadySeconds = renewedSeconds - readySeconds;
    }

    /** Measures the heap of the clients. That takes a full garbage collection, which would disturb a later phase. */
    void measureHeap() {
        heapKibPerClient = (heapBytes() - emptyHeapBytes) / 1024.0 / fleet.size();
    }

    /** Returns the result since the previous call, or null if the cluster has no replicas. */
    @Nullable
    FleetReplicaResult drain(double cores, List<Long> residentMib) {
        if (cluster.replicaIds().isEmpty()) {
            return null;
        }
        FleetSockets sockets = fleet.threads().sockets();
        var result = new FleetReplicaResult(
                cores,
                residentMib,
                heapKibPerClient,
                sockets.totalClosed() - closedBefore,
                sockets.totalOpened() - openedBefore,
                votersReadySeconds,
                renewedAfterReadySeconds);
        closedBefore += result.closedConnections();
        openedBefore += result.openedConnections();
        votersReadySeconds = null;
        renewedAfterReadySeconds = null;
        return result;
    }

    private long heapBytes() {
        return cluster.replicaIds().stream().mapToLong(cluster::heapBytesInUse).sum();
    }
}
