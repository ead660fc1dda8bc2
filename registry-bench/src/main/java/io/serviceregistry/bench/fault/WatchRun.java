package io.serviceregistry.bench.fault;

import io.serviceregistry.bench.check.Violation;
import io.serviceregistry.bench.check.WatchChecker;
import io.serviceregistry.bench.check.WatchTruth;
import io.serviceregistry.bench.history.ExportedLog;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.WatchedInstances;
import io.serviceregistry.proto.v1.ResumePoint;
import io.serviceregistry.proto.v1.WatchEvent;
import io.serviceregistry.proto.v1.WatchRequest;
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
public final class WatchRun {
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
    private static final Duration KILL_EVERY = Duration.ofSeconds(6);
    private static final Duration DOWN = Duration.ofSeconds(1);
    private static final Duration CALM = Duration.ofSeconds(8); // exceeds a TTL plus removal delay and tolerances

    /** A watch, with the steps that it has delivered. */
    private record Told(String name, Watcher watcher, ToldSteps steps) {}

    private final FaultPlan plan;
    private final Duration lasts;
    private final Consumer<String> progress;
    private final Random random;
    private final WatchedCluster cluster;
    private final Set<String> down = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(2);
    private final Map<WatchEvent, WatchEvent> known = new ConcurrentHashMap<>();
    private final List<Told> watches = new ArrayList<>();
    private int kills;

    private WatchRun(FaultPlan plan, Duration lasts, Consumer<String> progress) {
        this.plan = plan;
        this.lasts = lasts;
        this.progress = progress;
        this.random = new Random(plan.seed());
        this.cluster = new WatchedCluster(plan.withSettings(SETTINGS + plan.settings()));
    }

    /** Runs the scenario for the given time. Ignores the fault counts of the plan. */
    public static Report run(FaultPlan plan, Duration lasts, Consumer<String> progress) {
        WatchRun run = new WatchRun(plan, lasts, progress);
        return Stage.clearingUp(plan, run::close, run::all);
    }

    private Report all() throws IOException {
        progress.accept("starting " + plan.nodes() + " nodes, with logs and data in " + plan.directory());
        cluster.start();
        List<String> addresses = cluster.addresses();
        try (RegistryClient client =
                        RegistryClient.builder().addresses(addresses).build();
                InstanceWatch library = client.watch(WatchQuery.of().withFilter(InstanceFilter.ALL));
                WatchedLoad load = new WatchedLoad(addresses, plan.seed())) {
            library.awaitSynced(Waiting.PATIENCE);
            load.start();
            killNodes(client, library, System.nanoTime() + lasts.toNanos());
            progress.accept("waiting for the cluster to settle");
            load.calmDown();
            Waiting.elapse(CALM);
            load.stop();
            Waiting.elapse(CALM);
            watches.forEach(told -> told.watcher().delay(0));
            return judge(client, library, load);
        }
    }

    /** Returns a random node that has not been killed, so that watches do not wait for a connection that cannot be established. */
    private NodeCalls anyNode() {
        List<NodeCalls> up = cluster.calls().stream()
                .filter(node -> !down.contains(node.node()))
                .toList();
        return up.get((int) (System.nanoTime() / 1_000 % up.size()));
    }

    private void killNodes(RegistryClient client, InstanceWatch library, long endNanos) {
        String clusterId = client.status().header().clusterId();
        long first = library.current().revision();
        while (System.nanoTime() - endNanos < 0) {
            for (int i = 0; i < WATCHERS / 5 && watches.size() < WATCHERS; i++) {
                begin(clusterId, first, library.current().revision());
            }
            Waiting.elapse(KILL_EVERY.dividedBy(2));
            String victim = cluster.nodes().get(random.nextInt(plan.nodes()));
            progress.accept("kill of " + victim + " with " + watches.size() + " watches at revision "
                    + library.current().revision());
            down.add(victim);
            cluster.process(victim).kill();
            kills++;
            Waiting.elapse(DOWN);
            cluster.restart(victim);
            cluster.awaitWhole("after a kill");
            down.remove(victim);
            Waiting.elapse(KILL_EVERY.dividedBy(2));
        }
        while (watches.size() < WATCHERS) {
            begin(clusterId, first, library.current().revision());
        }
    }

    /** Starts a watch with a random filter, either from a snapshot or resuming from a random past revision. */
    private void begin(String clusterId, long first, long head) {
        WatchRequest.Builder query = WatchRequest.newBuilder().setFilterValue(1 + random.nextInt(3));
        if (random.nextInt(10) > 0) {
            List<String> services = new ArrayList<>(WatchedLoad.services());
            Collections.shuffle(services, random);
            query.addAllServices(services.subList(0, 1 + random.nextInt(5)));
        }
        if (random.nextBoolean() && head > first) {
            query.setResume(ResumePoint.newBuilder()
                    .setClusterId(clusterId)
                    .setRevision(first + random.nextLong(head - first) + 1));
        }
        ToldSteps steps = new ToldSteps(known);
        Watcher watcher = new Watcher(query.build(), this::anyNode, timer, new Random(random.nextLong()), steps);
        watcher.delay(watches.size() % (WATCHERS / SLOW) == 0 ? SLOW_MILLIS : 0);
        watches.add(new Told("watch-" + watches.size(), watcher, steps));
        watcher.open();
    }

    private Report judge(RegistryClient client, InstanceWatch library, WatchedLoad load) throws IOException {
        List<Violation> violations = new ArrayList<>();
        long last = client.discover(ServiceQuery.of("none")).header().revision();
        Waiting.until(() -> watches.stream().allMatch(told -> told.watcher().position() >= last)
                && library.current().revision() >= last);
        for (Told told : watches) {
            told.watcher().stop();
            if (told.watcher().position() < last) {
                violations.add(new Violation(
                        "Converges", told.name() + " is at " + told.watcher().position() + " of " + last));
            }
        }
        WatchedInstances held = library.current();
        WatchTruth truth = truth();
        for (Told told : watches) {
            violations.addAll(WatchChecker.of(told.name(), told.watcher().query(), truth)
                    .check(told.steps().steps()));
        }
        compareLibrary(held, truth, last).ifPresent(violations::add);
        return new Report(violations, List.of(), counts(truth, load));
    }

    /** Stops the cluster, exports the Raft log of one node, and derives the expected watch events from it. */
    private WatchTruth truth() throws IOException {
        cluster.cluster().close();
        String node = cluster.nodes().get(0);
        Path log = plan.directory().resolve(node + ".entries");
        int exitCode = cluster.cluster().exportLog(node, log);
        if (exitCode != 0) {
            throw new IllegalStateException("the log of " + node + " cannot be exported: exit code " + exitCode);
        }
        return WatchTruth.of(ExportedLog.read(log));
    }

    /** Compares the final state of the client library's watch, which ran through all kills, with the expected state. */
    private static Optional<Violation> compareLibrary(WatchedInstances held, WatchTruth truth, long last) {
        Map<String, Long> expected = new TreeMap<>();
        truth.at(Math.max(last, held.revision()))
                .forEach((key, instance) ->
                        expected.put(key.getService() + '/' + key.getInstanceId(), instance.getModifiedRevision()));
        Map<String, Long> told = new TreeMap<>();
        held.all()
                .forEach(instance -> told.put(
                        instance.key().service() + '/' + instance.key().instanceId(), instance.modifiedRevision()));
        return expected.equals(told)
                ? Optional.empty()
                : Optional.of(new Violation(
                        "Converges", "the client library's watch has " + told + ", expected " + expected));
    }

    private Map<String, String> counts(WatchTruth truth, WatchedLoad load) {
        Map<String, String> counts = new LinkedHashMap<>();
        counts.put("kills", Integer.toString(kills));
        counts.put("writes", Long.toString(load.writes()));
        counts.put("changes", Integer.toString(truth.size()));
        counts.put("watches", Integer.toString(watches.size()));
        counts.put(
                "  steps delivered",
                Long.toString(watches.stream()
                        .mapToLong(told -> told.steps().steps().size())
                        .sum()));
        Map<String, Integer> events = new TreeMap<>();
        watches.forEach(
                told -> told.steps().events().forEach((what, times) -> events.merge(what, times, Integer::sum)));
        events.forEach((what, times) -> counts.put("  " + what, Integer.toString(times)));
        return counts;
    }

    private void close() {
        watches.forEach(told -> told.watcher().stop());
        timer.shutdownNow();
        cluster.close();
    }
}
