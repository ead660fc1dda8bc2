package io.serviceregistry.node.boot;

import io.serviceregistry.node.metrics.MetricDefinition;
import io.serviceregistry.node.metrics.NodeMetrics;
import io.serviceregistry.node.replica.source.ReplicaDirectory;
import io.serviceregistry.proto.v1.ReplicaStatus;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToDoubleFunction;

/** Keeps one series of each replica metric for every replica that a voter knows. Thread-safe. */
final class ReplicaMetrics {
    /** Not {@code replica}, by which Thanos and others tell Prometheus servers apart. */
    private static final String LABEL = "replica_id";

    private static final Map<MetricDefinition, ToDoubleFunction<ReplicaStatus>> GAUGES = Map.of(
            MetricDefinition.REPLICA_READY,
            replica -> replica.getReady() ? 1 : 0,
            MetricDefinition.REPLICA_LAG,
            ReplicaStatus::getLagEntries,
            MetricDefinition.REPLICA_AGE,
            replica -> replica.hasAgeMillis() ? replica.getAgeMillis() / 1e3 : Double.NaN,
            MetricDefinition.REPLICA_CONNECTIONS,
            ReplicaStatus::getConnections);

    private final NodeMetrics metrics;
    private final ReplicaDirectory directory;
    private final Map<String, ReplicaStatus> latest = new ConcurrentHashMap<>();

    ReplicaMetrics(NodeMetrics metrics, ReplicaDirectory directory) {
        this.metrics = metrics;
        this.directory = directory;
    }

    void bind() {
        metrics.gauge(
                MetricDefinition.REPLICAS_READY,
                () -> directory.status().readyIds().size());
        metrics.gauge(
                MetricDefinition.REPLICAS_MIN_READY, () -> directory.status().minReady());
        metrics.beforeEachScrape(this::refresh);
    }

    private synchronized void refresh() {
        Set<String> gone = new HashSet<>(latest.keySet());
        for (ReplicaStatus replica : directory.status().reports()) {
            String id = replica.getNodeId();
            gone.remove(id);
            if (latest.put(id, replica) == null) {
                GAUGES.forEach((metric, value) ->
                        metrics.gauge(metric, () -> value.applyAsDouble(latest.getOrDefault(id, replica)), LABEL, id));
            }
        }
        for (String id : gone) {
            latest.remove(id);
            GAUGES.keySet().forEach(metric -> metrics.remove(metric, LABEL, id));
        }
    }
}
