package io.serviceregistry.bench.benchmark.compare;

import java.util.List;
import java.util.function.Consumer;

/**
 * A registry cluster and an etcd cluster, of which one is under load at a time. The other is idle but not suspended, because a suspended
 * cluster would hold an election when it resumes.
 *
 * @param progress receives progress messages
 */
record RegistryAndEtcdClusters(
        LaunchedRegistryCluster registry, BenchmarkedGrpcCluster peer, Consumer<String> progress) {

    /** Returns both clusters, the registry first. */
    List<BenchmarkedGrpcCluster> both() {
        return List.of(registry, peer);
    }
}
