package io.serviceregistry.bench.benchmark.visibility;

import io.serviceregistry.bench.cluster.RaftRoleSnapshot;
import io.serviceregistry.bench.cluster.RaftRoleSnapshot.Node;
import io.serviceregistry.bench.report.LatencyHistogram;
import io.serviceregistry.testkit.Polling;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Runs the registration and expiry phases against a running cluster, in a new namespace, with a watch open on every node. */
final class VisibilityBenchmark {
    /** Maximum wait for the last watch events. Allows for an election and the following lease grace period on a busy machine. */
    private static final Duration EVENT_TIMEOUT = Duration.ofSeconds(30);

    private VisibilityBenchmark() {}

    static VisibilityReport run(List<String> addresses, VisibilityBenchmarkSettings plan) {
        RaftRoleSnapshot roles = RaftRoleSnapshot.await(addresses);
        List<Node> nodes = roles.nodes();
        String namespace = "visible-" + Long.toString(System.currentTimeMillis(), 36);
        VisibilityErrorCollector errors = new VisibilityErrorCollector();
        List<LatencyHistogram> joinLatencies = histogramPerNode(nodes, "told by a watch on ");
        List<LatencyHistogram> expiryLatencies = histogramPerNode(nodes, "lapse told by a watch on ");
        WatchEventTracker joined = new WatchEventTracker("joined", joinLatencies, errors);
        WatchEventTracker left = new WatchEventTracker("left", expiryLatencies, errors);

        try (EchoBaseline echo = new EchoBaseline();
                AsyncBenchmarkClient client = new AsyncBenchmarkClient(nodes, namespace);
                PerNodeWatches watches = new PerNodeWatches(nodes, namespace, joined, left)) {
            RegistrationLatencyBenchmark registrations = new RegistrationLatencyBenchmark(client, plan, joined, errors);
            registrations.run(echo);
            new ExpiryLatencyBenchmark(client, plan, left, errors).run();
            Polling.until(
                    EVENT_TIMEOUT,
                    () -> (joined.allReceived() && left.allReceived())
                            || !watches.closeReasons().isEmpty());
            reportMissingEvents(nodes, joined, watches.closeReasons(), errors);
            reportMissingEvents(nodes, left, watches.closeReasons(), errors);
            return new VisibilityReport(
                    registrations.latencies(joinLatencies).stream()
                            .map(LatencyHistogram::summary)
                            .toList(),
                    expiryLatencies.stream().map(LatencyHistogram::summary).toList(),
                    errors.violations(),
                    errors.failures(),
                    RaftRoleSnapshot.await(addresses).equals(roles));
        }
    }

    private static List<LatencyHistogram> histogramPerNode(List<Node> nodes, String prefix) {
        return nodes.stream()
                .map(node ->
                        new LatencyHistogram(prefix + node.id() + (node.isLeader() ? ", which leads" : ", a follower")))
                .toList();
    }

    /** Reports each event that a watch did not receive: as a violation if the watch is still open, and as a failure if it was closed. */
    static void reportMissingEvents(
            List<Node> nodes, WatchEventTracker changes, Map<Integer, String> ended, VisibilityErrorCollector errors) {
        for (int i = 0; i < nodes.size(); i++) {
            String end = ended.get(i);
            for (String instanceId : changes.missing(i)) {
                if (end == null) {
                    errors.addViolation(
                            "Reliable", "the watch on " + nodes.get(i).id() + " did not tell of " + instanceId);
                } else {
                    errors.addFailure("WATCH_ENDED_" + end);
                }
            }
        }
    }
}
