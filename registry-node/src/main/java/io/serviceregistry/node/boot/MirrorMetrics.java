package io.serviceregistry.node.boot;

import io.serviceregistry.node.metrics.MetricDefinition;
import io.serviceregistry.node.metrics.NodeMetrics;
import io.serviceregistry.node.mirror.MirrorReport;
import io.serviceregistry.node.mirror.MirrorSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Keeps one series of each mirror metric for every mirror that exists. Thread-safe. */
final class MirrorMetrics {
    private static final double MILLIS = 1_000;

    private final NodeMetrics metrics;
    private final MirrorSet mirrors;

    /** The latest status of each mirror, by the names and values of its tags. */
    private Map<List<String>, AtomicReference<MirrorReport>> series = new HashMap<>();

    MirrorMetrics(NodeMetrics metrics, MirrorSet mirrors) {
        this.metrics = metrics;
        this.mirrors = mirrors;
    }

    /** Reads the status of the mirrors, and adds and removes their series. */
    synchronized void refresh() {
        Map<List<String>, AtomicReference<MirrorReport>> next = new HashMap<>();
        for (MirrorReport report : mirrors.status()) {
            List<String> tags = List.of("remote", report.remoteName(), "namespace", report.namespace());
            AtomicReference<MirrorReport> status = series.remove(tags);
            if (status == null) {
                status = new AtomicReference<>(report);
                register(status::get, tags.toArray(String[]::new));
            }
            status.set(report);
            next.put(tags, status);
        }
        series.keySet().forEach(tags -> remove(tags.toArray(String[]::new)));
        series = next;
    }

    private void register(Supplier<MirrorReport> status, String[] tags) {
        metrics.gauge(
                MetricDefinition.MIRROR_AGE,
                () -> status.get().ageMillis().stream()
                        .mapToDouble(millis -> millis / MILLIS)
                        .findFirst()
                        .orElse(Double.NaN),
                tags);
        metrics.gauge(
                MetricDefinition.MIRROR_STALE, () -> status.get().state() == MirrorReport.State.FRESH ? 0 : 1, tags);
        metrics.gauge(MetricDefinition.MIRROR_INSTANCES, () -> status.get().instances(), tags);
        metrics.gauge(
                MetricDefinition.MIRROR_CONNECTED, () -> status.get().address().isEmpty() ? 0 : 1, tags);
        metrics.counter(MetricDefinition.MIRROR_SNAPSHOTS, () -> status.get().snapshots(), tags);
    }

    private void remove(String[] tags) {
        for (MetricDefinition metric : List.of(
                MetricDefinition.MIRROR_AGE,
                MetricDefinition.MIRROR_STALE,
                MetricDefinition.MIRROR_INSTANCES,
                MetricDefinition.MIRROR_CONNECTED,
                MetricDefinition.MIRROR_SNAPSHOTS)) {
            metrics.remove(metric, tags);
        }
    }
}
