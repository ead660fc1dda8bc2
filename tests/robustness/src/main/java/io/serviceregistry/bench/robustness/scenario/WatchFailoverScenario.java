package io.serviceregistry.bench.robustness.scenario;

import io.serviceregistry.bench.robustness.checker.ExpectedWatchEvents;
import io.serviceregistry.bench.robustness.checker.WatchChecker;
import io.serviceregistry.bench.robustness.harness.FaultTestSettings;
import io.serviceregistry.bench.robustness.harness.MonitoredCluster;
import io.serviceregistry.bench.robustness.harness.RobustnessScenario;
import io.serviceregistry.bench.robustness.history.ExportedLog;
import io.serviceregistry.bench.robustness.inject.SeededShuffle;
import io.serviceregistry.bench.robustness.workload.InstanceChurnWorkload;
import io.serviceregistry.bench.robustness.workload.ResumingWatcher;
import io.serviceregistry.bench.robustness.workload.SingleNodeClient;
import io.serviceregistry.bench.robustness.workload.WatchUpdateCollector;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.WatchedInstances;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.ResumePoint;
import io.serviceregistry.proto.v1.WatchEvent;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.testkit.Polling;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/**
 * The {@code watch} scenario: kills nodes while 100 watches, some of them slow, follow 50 services that change at the maximum rate. The
 * watches have random filters and start revisions. The events of each are checked against the Raft log.
 */
public final class WatchFailoverScenario extends RobustnessScenario {
    /** Keeps the watch history short, so that slow or late watchers fall behind it, and keeps the whole Raft log for the checker. */
    private static final String SETTINGS = """
            watch:
              history-changes: 5000
            raft:
              snapshot-entries: 10000000
              snapshot-commands: 1000000000
              snapshot-size: 4GB
              snapshot-interval: 24h
            """;

    private static final WatchQuery LIBRARY_QUERY =
            WatchQuery.of().inNamespace(InstanceKey.DEFAULT_NAMESPACE).withFilter(InstanceFilter.ALL);
    private static final int WATCHERS = 100;
    private static final int SLOW = 10;
    private static final long SLOW_MILLIS = 400;
    private static final Duration KILL_INTERVAL = Duration.ofSeconds(6);
    private static final Duration DOWNTIME = Duration.ofSeconds(1);
    private static final Duration SETTLE_TIME =
            Duration.ofSeconds(8); // exceeds a TTL plus removal delay and tolerances

    private record TrackedWatch(String name, ResumingWatcher watcher, WatchUpdateCollector steps) {}

    private final Duration duration;
    private final MonitoredCluster cluster;
    private final Set<String> down = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(2);
    private final Map<WatchEvent, WatchEvent> interned = new ConcurrentHashMap<>();
    private final List<TrackedWatch> watches = new ArrayList<>();
    private int kills;

    public WatchFailoverScenario(FaultTestSettings plan, Duration duration) {
        super(plan);
        this.duration = duration;
        this.cluster = new MonitoredCluster(plan.plusSettings(SETTINGS));
    }

    @Override
    protected void execute() throws IOException {
        start(cluster);
        onClose(timer::shutdownNow);
        onClose(() -> watches.forEach(tracked -> tracked.watcher().stop()));
        try (RegistryClient client = cluster.cluster().client().build();
                InstanceWatch library = client.watch(LIBRARY_QUERY)) {
            library.awaitSynced(Polling.TIMEOUT);
            InstanceChurnWorkload load = new InstanceChurnWorkload(cluster.addresses(), plan.seed());
            onClose(load::close);
            killNodes(client, library, System.nanoTime() + duration.toNanos());
            progress("waiting for the cluster to settle");
            load.stopAbandoningLeases();
            Polling.sleep(SETTLE_TIME);
            load.stop();
            Polling.sleep(SETTLE_TIME);
            watches.forEach(tracked -> tracked.watcher().delay(0));
            report.count("kills", kills);
            report.count("writes", load.writes());
            cluster.runFinalChecks(report);
            verify(client, library);
        }
    }

    /** Returns a random node that has not been killed, so that watches do not wait for a connection that cannot be established. */
    private SingleNodeClient anyNode() {
        List<SingleNodeClient> up = cluster.calls().stream()
                .filter(node -> !down.contains(node.node()))
                .toList();
        return up.get((int) (System.nanoTime() / 1_000 % up.size()));
    }

    private void killNodes(RegistryClient client, InstanceWatch library, long endNanos) {
        String clusterId = AdminCalls.of(client)
                .call(AdminServiceGrpc.getStatusMethod())
                .getHeader()
                .getClusterId();
        long first = library.current().revision();
        while (System.nanoTime() - endNanos < 0) {
            for (int i = 0; i < WATCHERS / 5 && watches.size() < WATCHERS; i++) {
                startWatch(clusterId, first, library.current().revision());
            }
            Polling.sleep(KILL_INTERVAL.dividedBy(2));
            String victim = any(cluster.nodes());
            progress("kill of " + victim + " with " + watches.size() + " watches at revision "
                    + library.current().revision());
            down.add(victim);
            cluster.process(victim).kill();
            kills++;
            Polling.sleep(DOWNTIME);
            cluster.restart(victim);
            cluster.awaitHealthy("after a kill");
            down.remove(victim);
            Polling.sleep(KILL_INTERVAL.dividedBy(2));
        }
        while (watches.size() < WATCHERS) {
            startWatch(clusterId, first, library.current().revision());
        }
    }

    /** Starts a watch with a random filter, either from a snapshot or resuming from a random past revision. */
    private void startWatch(String clusterId, long first, long head) {
        WatchRequest.Builder query = WatchRequest.newBuilder().setFilterValue(1 + random.nextInt(3));
        if (random.nextInt(10) > 0) {
            List<String> services = SeededShuffle.shuffled(InstanceChurnWorkload.services(), random);
            query.addAllServices(services.subList(0, 1 + random.nextInt(5)));
        }
        if (random.nextBoolean() && head > first) {
            query.setResume(ResumePoint.newBuilder()
                    .setClusterId(clusterId)
                    .setRevision(first + random.nextLong(head - first) + 1));
        }
        WatchUpdateCollector steps = new WatchUpdateCollector(interned);
        ResumingWatcher watcher = new ResumingWatcher(query.build(), this::anyNode, timer, random.split(), steps);
        watcher.delay(watches.size() % (WATCHERS / SLOW) == 0 ? SLOW_MILLIS : 0);
        watches.add(new TrackedWatch("watch-" + watches.size(), watcher, steps));
        watcher.open();
    }

    private void verify(RegistryClient client, InstanceWatch library) throws IOException {
        long last = client.discover(ServiceQuery.of("none")).header().revision();
        Polling.until(
                () -> watches.stream().allMatch(tracked -> tracked.watcher().position() >= last)
                        && library.current().revision() >= last);
        for (TrackedWatch tracked : watches) {
            tracked.watcher().stop();
            long position = tracked.watcher().position();
            if (position < last) {
                report.violated("Converges", tracked.name() + " is at " + position + " of " + last);
            }
        }
        WatchedInstances cached = library.current();
        ExpectedWatchEvents expectedEvents = expectedEvents();
        long steps = 0;
        Map<String, Integer> events = new TreeMap<>();
        for (TrackedWatch tracked : watches) {
            var delivered = tracked.steps().steps();
            report.addAll(WatchChecker.of(tracked.name(), tracked.watcher().query(), expectedEvents)
                    .check(delivered));
            steps += delivered.size();
            tracked.steps().events().forEach((what, times) -> events.merge(what, times, Integer::sum));
        }
        compareLibrary(cached, expectedEvents, last);
        report.count("changes", expectedEvents.size());
        report.count("watches", watches.size());
        report.count("  steps delivered", steps);
        report.countEach("  ", events);
    }

    /** Stops the cluster, exports the Raft log of one node, and derives the expected watch events from it. */
    private ExpectedWatchEvents expectedEvents() throws IOException {
        cluster.cluster().close();
        String node = cluster.nodes().get(0);
        Path log = plan.directory().resolve(node + ".entries");
        int exitCode = cluster.cluster().exportLog(node, log);
        if (exitCode != 0) {
            throw new IllegalStateException("the log of " + node + " cannot be exported: exit code " + exitCode);
        }
        return ExpectedWatchEvents.of(ExportedLog.read(log));
    }

    /** Compares the final state of the client library's watch, which ran through all kills, with the expected state. */
    private void compareLibrary(WatchedInstances cached, ExpectedWatchEvents expectedEvents, long last) {
        Map<String, Long> expected = new TreeMap<>();
        expectedEvents.at(Math.max(last, cached.revision())).forEach((key, instance) -> {
            if (key.getNamespace().equals(LIBRARY_QUERY.namespace())) {
                expected.put(key.getService() + '/' + key.getInstanceId(), instance.getModifiedRevision());
            }
        });
        Map<String, Long> tracked = new TreeMap<>();
        cached.all()
                .forEach(instance -> tracked.put(
                        instance.key().service() + '/' + instance.key().instanceId(), instance.modifiedRevision()));
        if (!expected.equals(tracked)) {
            report.violated("Converges", "the client library's watch has " + tracked + ", expected " + expected);
        }
    }
}
