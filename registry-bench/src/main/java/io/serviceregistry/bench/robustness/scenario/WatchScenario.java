package io.serviceregistry.bench.robustness.scenario;

import io.serviceregistry.bench.cluster.Violation;
import io.serviceregistry.bench.robustness.checker.ExpectedEvents;
import io.serviceregistry.bench.robustness.checker.WatchChecker;
import io.serviceregistry.bench.robustness.harness.MonitoredCluster;
import io.serviceregistry.bench.robustness.harness.RobustnessPlan;
import io.serviceregistry.bench.robustness.harness.RobustnessReport;
import io.serviceregistry.bench.robustness.harness.ScenarioHarness;
import io.serviceregistry.bench.robustness.history.ExportedLog;
import io.serviceregistry.bench.robustness.workload.InstanceChurnWorkload;
import io.serviceregistry.bench.robustness.workload.ResumingWatcher;
import io.serviceregistry.bench.robustness.workload.SingleNodeClient;
import io.serviceregistry.bench.robustness.workload.WatchStepCollector;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.WatchedInstances;
import io.serviceregistry.proto.v1.ResumePoint;
import io.serviceregistry.proto.v1.WatchEvent;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.testkit.Polling;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;

/**
 * The {@code watch} scenario: kills nodes while 100 watches, some of them slow, follow 50 services that change at the maximum rate. The
 * watches have random filters and start revisions. The events of each are checked against the Raft log.
 */
public final class WatchScenario {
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

    private static final int WATCHERS = 100;
    private static final int SLOW = 10;
    private static final long SLOW_MILLIS = 400;
    private static final Duration KILL_INTERVAL = Duration.ofSeconds(6);
    private static final Duration DOWNTIME = Duration.ofSeconds(1);
    private static final Duration SETTLE_TIME =
            Duration.ofSeconds(8); // exceeds a TTL plus removal delay and tolerances

    /** A watch, with the steps that it has delivered. */
    private record TrackedWatch(String name, ResumingWatcher watcher, WatchStepCollector steps) {}

    private final RobustnessPlan plan;
    private final Duration duration;
    private final Consumer<String> progress;
    private final Random random;
    private final MonitoredCluster cluster;
    private final Set<String> down = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(2);
    private final Map<WatchEvent, WatchEvent> interned = new ConcurrentHashMap<>();
    private final List<TrackedWatch> watches = new ArrayList<>();
    private int kills;

    private WatchScenario(RobustnessPlan plan, Duration duration, Consumer<String> progress) {
        this.plan = plan;
        this.duration = duration;
        this.progress = progress;
        this.random = new Random(plan.seed());
        this.cluster = new MonitoredCluster(plan.withSettings(SETTINGS + plan.settings()));
    }

    /** Runs the scenario for the given time. Ignores the fault counts of the plan. */
    public static RobustnessReport run(RobustnessPlan plan, Duration duration, Consumer<String> progress) {
        WatchScenario run = new WatchScenario(plan, duration, progress);
        return ScenarioHarness.runWithCleanup(plan, run::close, run::runAll);
    }

    private RobustnessReport runAll() throws IOException {
        progress.accept("starting " + plan.nodes() + " nodes, with logs and data in " + plan.directory());
        cluster.start();
        List<String> addresses = cluster.addresses();
        try (RegistryClient client =
                        RegistryClient.builder().addresses(addresses).build();
                InstanceWatch library = client.watch(WatchQuery.of().withFilter(InstanceFilter.ALL));
                InstanceChurnWorkload load = new InstanceChurnWorkload(addresses, plan.seed())) {
            library.awaitSynced(Polling.TIMEOUT);
            load.start();
            killNodes(client, library, System.nanoTime() + duration.toNanos());
            progress.accept("waiting for the cluster to settle");
            load.stopAbandoningLeases();
            Polling.sleep(SETTLE_TIME);
            load.stop();
            Polling.sleep(SETTLE_TIME);
            watches.forEach(tracked -> tracked.watcher().delay(0));
            return verify(client, library, load);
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
        String clusterId = client.status().header().clusterId();
        long first = library.current().revision();
        while (System.nanoTime() - endNanos < 0) {
            for (int i = 0; i < WATCHERS / 5 && watches.size() < WATCHERS; i++) {
                startWatch(clusterId, first, library.current().revision());
            }
            Polling.sleep(KILL_INTERVAL.dividedBy(2));
            String victim = cluster.nodes().get(random.nextInt(plan.nodes()));
            progress.accept("kill of " + victim + " with " + watches.size() + " watches at revision "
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
            List<String> services = new ArrayList<>(InstanceChurnWorkload.services());
            Collections.shuffle(services, random);
            query.addAllServices(services.subList(0, 1 + random.nextInt(5)));
        }
        if (random.nextBoolean() && head > first) {
            query.setResume(ResumePoint.newBuilder()
                    .setClusterId(clusterId)
                    .setRevision(first + random.nextLong(head - first) + 1));
        }
        WatchStepCollector steps = new WatchStepCollector(interned);
        ResumingWatcher watcher =
                new ResumingWatcher(query.build(), this::anyNode, timer, new Random(random.nextLong()), steps);
        watcher.delay(watches.size() % (WATCHERS / SLOW) == 0 ? SLOW_MILLIS : 0);
        watches.add(new TrackedWatch("watch-" + watches.size(), watcher, steps));
        watcher.open();
    }

    private RobustnessReport verify(RegistryClient client, InstanceWatch library, InstanceChurnWorkload load)
            throws IOException {
        List<Violation> violations = new ArrayList<>();
        long last = client.discover(ServiceQuery.of("none")).header().revision();
        Polling.until(
                () -> watches.stream().allMatch(tracked -> tracked.watcher().position() >= last)
                        && library.current().revision() >= last);
        for (TrackedWatch tracked : watches) {
            tracked.watcher().stop();
            if (tracked.watcher().position() < last) {
                violations.add(new Violation(
                        "Converges",
                        tracked.name() + " is at " + tracked.watcher().position() + " of " + last));
            }
        }
        WatchedInstances cached = library.current();
        ExpectedEvents expectedEvents = expectedEvents();
        for (TrackedWatch tracked : watches) {
            violations.addAll(WatchChecker.of(tracked.name(), tracked.watcher().query(), expectedEvents)
                    .check(tracked.steps().steps()));
        }
        compareLibrary(cached, expectedEvents, last).ifPresent(violations::add);
        return new RobustnessReport(violations, List.of(), counts(expectedEvents, load));
    }

    /** Stops the cluster, exports the Raft log of one node, and derives the expected watch events from it. */
    private ExpectedEvents expectedEvents() throws IOException {
        cluster.cluster().close();
        String node = cluster.nodes().get(0);
        Path log = plan.directory().resolve(node + ".entries");
        int exitCode = cluster.cluster().exportLog(node, log);
        if (exitCode != 0) {
            throw new IllegalStateException("the log of " + node + " cannot be exported: exit code " + exitCode);
        }
        return ExpectedEvents.of(ExportedLog.read(log));
    }

    /** Compares the final state of the client library's watch, which ran through all kills, with the expected state. */
    private static Optional<Violation> compareLibrary(
            WatchedInstances cached, ExpectedEvents expectedEvents, long last) {
        Map<String, Long> expected = new TreeMap<>();
        expectedEvents
                .at(Math.max(last, cached.revision()))
                .forEach((key, instance) ->
                        expected.put(key.getService() + '/' + key.getInstanceId(), instance.getModifiedRevision()));
        Map<String, Long> tracked = new TreeMap<>();
        cached.all()
                .forEach(instance -> tracked.put(
                        instance.key().service() + '/' + instance.key().instanceId(), instance.modifiedRevision()));
        return expected.equals(tracked)
                ? Optional.empty()
                : Optional.of(new Violation(
                        "Converges", "the client library's watch has " + tracked + ", expected " + expected));
    }

    private Map<String, String> counts(ExpectedEvents expectedEvents, InstanceChurnWorkload load) {
        Map<String, String> counts = new LinkedHashMap<>();
        counts.put("kills", Integer.toString(kills));
        counts.put("writes", Long.toString(load.writes()));
        counts.put("changes", Integer.toString(expectedEvents.size()));
        counts.put("watches", Integer.toString(watches.size()));
        counts.put(
                "  steps delivered",
                Long.toString(watches.stream()
                        .mapToLong(tracked -> tracked.steps().steps().size())
                        .sum()));
        Map<String, Integer> events = new TreeMap<>();
        watches.forEach(
                tracked -> tracked.steps().events().forEach((what, times) -> events.merge(what, times, Integer::sum)));
        events.forEach((what, times) -> counts.put("  " + what, Integer.toString(times)));
        return counts;
    }

    private void close() {
        watches.forEach(tracked -> tracked.watcher().stop());
        timer.shutdownNow();
        cluster.close();
    }
}
