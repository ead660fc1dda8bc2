package io.serviceregistry.bench.fault;

import io.serviceregistry.bench.check.CheckCommand;
import io.serviceregistry.bench.check.HistoryCheck;
import io.serviceregistry.bench.check.Violation;
import io.serviceregistry.bench.check.WitnessChecker;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.history.StoredHistory;
import io.serviceregistry.bench.load.BackgroundThreads;
import io.serviceregistry.proto.v1.InstanceFilter;
import io.serviceregistry.proto.v1.WatchRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The part of the workload that is recorded in the history: {@link MixedClient}s that use all nodes or one node each, {@link Readers} on
 * every node, and three watches of all services. At the end, the checkers verify the history against the nodes' Raft logs.
 */
final class RecordedLoad implements AutoCloseable {
    private static final int CLIENTS = 12;
    private static final int LIGHT_CLIENTS = 3;
    private static final int CLIENTS_OF_A_NODE = 2;
    private static final int LARGE_WRITERS = 3;
    private static final Duration THINK = Duration.ofMillis(160);
    private static final Duration THINK_AT_A_NODE = Duration.ofMillis(80);
    private static final Duration READ = Duration.ofMillis(25);
    private static final Duration LIGHT_READ = Duration.ofMillis(100);
    private static final long STREAM_MILLIS = 90; // a signal takes tens of milliseconds to arrive
    private static final long STREAM_STEP_MILLIS = 3;
    private static final int STREAM_READS = 2;
    private static final int BASELINE_WRITES = 5;
    private static final int BASELINE_READS = 20;
    private static final List<InstanceFilter> FILTERS = List.of(
            InstanceFilter.INSTANCE_FILTER_ALL,
            InstanceFilter.INSTANCE_FILTER_ALIVE,
            InstanceFilter.INSTANCE_FILTER_HEALTHY);

    private final Path directory;
    private final Path file;
    private final Duration readInterval;
    private final Recorder history;
    private final Optional<RevokedTokens> tokens;
    private final Optional<HttpWriters> httpWriters;
    private final List<MixedClient> clients = new ArrayList<>();
    private final List<MixedClient> largeWriters = new ArrayList<>();
    private final Map<String, Readers> readers = new LinkedHashMap<>();
    private final List<Watcher> watchers = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool(BackgroundThreads.named("client"));
    private final ScheduledExecutorService readTimer =
            Executors.newSingleThreadScheduledExecutor(BackgroundThreads.named("read"));
    private final ScheduledExecutorService watchTimer =
            Executors.newSingleThreadScheduledExecutor(BackgroundThreads.named("watch"));
    private boolean largeWritersStarted;
    private volatile boolean writesLargeEntries;
    private volatile boolean suspended;

    /**
     * Creates the workload without starting it.
     *
     * @param connect opens a connection to the node with the given id
     * @param sick the live set of nodes that are currently affected by a fault
     */
    RecordedLoad(
            FaultPlan plan,
            RegistryCluster cluster,
            Function<String, NodeCalls> connect,
            Set<String> sick,
            SplittableRandom seeds) {
        directory = plan.directory().resolve("recording");
        file = directory.resolve("clients" + CheckCommand.HISTORY);
        readInterval = (plan.isLight() ? LIGHT_READ : READ).dividedBy(plan.pace());
        history = new Recorder(file, sick);
        List<String> nodes = cluster.ids();
        List<NodeCalls> all = nodes.stream().map(connect).toList();
        tokens = plan.secure()
                ? Optional.of(new RevokedTokens(all, cluster.operator().token(), history, seeds.split()))
                : Optional.empty();
        List<BusyServices> services = new ArrayList<>(List.of(new BusyServices("mixed", 3)));
        for (int i = 0; i < (plan.isLight() ? LIGHT_CLIENTS : CLIENTS); i++) {
            add(all, services.get(0), THINK, seeds);
        }
        for (String node : nodes) {
            BusyServices ofNode = new BusyServices("through-" + node, 1);
            services.add(ofNode);
            for (int i = 0; i < (plan.isLight() ? 1 : CLIENTS_OF_A_NODE); i++) {
                add(List.of(connect.apply(node)), ofNode, THINK_AT_A_NODE.dividedBy(plan.pace()), seeds);
            }
        }
        for (String node : nodes) {
            readers.put(node, new Readers(connect.apply(node), services, history, seeds.split()));
        }
        for (InstanceFilter filter : FILTERS) {
            WatchRequest everything =
                    WatchRequest.newBuilder().setFilter(filter).build();
            SplittableRandom random = seeds.split();
            watchers.add(new Watcher(
                    everything,
                    () -> all.get(random.nextInt(all.size())),
                    watchTimer,
                    random,
                    history.watch(watchers.size() + 1)));
        }
        httpWriters = plan.httpWriters()
                ? Optional.of(new HttpWriters(new HttpCalls(cluster, seeds.split())))
                : Optional.empty();
        for (int i = 1; i <= LARGE_WRITERS; i++) {
            largeWriters.add(new MixedClient(
                    clients.size() + i, all, new BusyServices("large", 1), READ, history, seeds.split()));
        }
    }

    private void add(List<NodeCalls> nodes, BusyServices services, Duration maxThink, SplittableRandom seeds) {
        clients.add(new MixedClient(clients.size() + 1, nodes, services, maxThink, history, seeds.split()));
    }

    /** Starts the clients, readers and watches. */
    void start() {
        clients.forEach(client -> threads.execute(() -> client.run(() -> !suspended)));
        tokens.ifPresent(threads::execute);
        httpWriters.ifPresent(threads::execute);
        watchers.forEach(Watcher::open);
        var unused = readTimer.scheduleAtFixedRate(
                () -> {
                    if (!suspended) {
                        readers.values().forEach(Readers::read);
                    }
                },
                0,
                readInterval.toNanos(),
                TimeUnit.NANOSECONDS);
    }

    /** Suspends or resumes the clients and readers. */
    void suspend(boolean suspend) {
        suspended = suspend;
    }

    /** Starts or stops additional writes whose log entries span several sectors. */
    void writeLargeEntries(boolean write) {
        writesLargeEntries = write;
        if (!largeWritersStarted) {
            largeWritersStarted = true;
            largeWriters.forEach(writer -> threads.execute(() -> writer.runLargeWrites(() -> writesLargeEntries)));
        }
    }

    /**
     * Waits until the cluster has acknowledged {@code count} more writes, one of them sent after this call.
     *
     * @throws IllegalStateException if it does not do so in time
     */
    void awaitWrites(int count) {
        long startNanos = history.nanos();
        long goal = writes() + count;
        if (!Waiting.until(() -> writes() >= goal && history.lastWriteCallNanos() > startNanos)) {
            throw new IllegalStateException("the cluster has a majority, but does not acknowledge writes");
        }
    }

    private long writes() {
        return readers.keySet().stream().mapToLong(history::writesThrough).sum();
    }

    /** Returns the directory of the recording. */
    Path directory() {
        return directory;
    }

    /** Returns the recorder, which also tracks the progress of the clients. */
    Recorder history() {
        return history;
    }

    /** Sends a burst of reads with a long deadline to a node. */
    void burst(String node, int reads) {
        readTimer.execute(() -> readersOf(node).burst(reads));
    }

    /** Sends a dense stream of reads to a node for 90 ms, so that some are in progress when a fault hits. */
    void stream(String node) {
        for (long at = 0; at < STREAM_MILLIS; at += STREAM_STEP_MILLIS) {
            var unused = readTimer.schedule(() -> readersOf(node).burst(STREAM_READS), at, TimeUnit.MILLISECONDS);
        }
    }

    private Readers readersOf(String node) {
        Readers ofNode = readers.get(node);
        if (ofNode == null) {
            throw new IllegalArgumentException("node: " + node + " (expected: one of " + readers.keySet() + ')');
        }
        return ofNode;
    }

    /** Waits until every node has served a few more writes and reads. Returns false on timeout. */
    boolean awaitProgress() {
        Map<String, Long> writes = new LinkedHashMap<>();
        Map<String, Long> reads = new LinkedHashMap<>();
        for (String node : readers.keySet()) {
            writes.put(node, history.writesThrough(node) + BASELINE_WRITES);
            reads.put(node, history.readsThrough(node) + BASELINE_READS);
        }
        return Waiting.until(() -> readers.keySet().stream()
                .allMatch(node -> history.writesThrough(node) >= writes.getOrDefault(node, 0L)
                        && history.readsThrough(node) >= reads.getOrDefault(node, 0L)));
    }

    /** Stops the clients and readers, and waits for their in-flight requests. The watches keep running. */
    void finish() {
        stopAsking();
        if (!Waiting.until(
                () -> threads.isTerminated() && readers.values().stream().allMatch(Readers::isIdle))) {
            throw new IllegalStateException("a client did not stop");
        }
    }

    private void stopAsking() {
        clients.forEach(MixedClient::stop);
        largeWriters.forEach(MixedClient::stop);
        tokens.ifPresent(RevokedTokens::stop);
        httpWriters.ifPresent(HttpWriters::stop);
        threads.shutdown();
        readTimer.shutdown();
    }

    /** Reads the final state of every node into the history, so that the checkers verify it. */
    void readEverything() {
        readers.values().forEach(Readers::readEverything);
    }

    /** Returns the real-time order violations in the history so far, which can be checked while the nodes are running. */
    List<Violation> contradictions() {
        try {
            history.flush();
            return WitnessChecker.contradictions(StoredHistory.read(file).operations());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Stops the workload and the nodes, exports the Raft logs, runs the checkers, and returns the report with their results added. */
    Report judge(RegistryCluster nodes, Report report) {
        finish();
        close();
        nodes.close();
        List<Violation> violations = new ArrayList<>(report.violations());
        Map<String, String> counts = new LinkedHashMap<>(report.counts());
        try {
            for (String node : nodes.ids()) {
                int exitCode = nodes.exportLog(node, directory.resolve(node + CheckCommand.ENTRIES));
                if (exitCode != 0) {
                    violations.add(new Violation(
                            "AckedMeansDurable", "the log of " + node + " cannot be exported: exit code " + exitCode));
                    return new Report(violations, report.skipped(), counts);
                }
            }
            HistoryCheck.Result result = CheckCommand.check(directory);
            counts.putAll(result.counts());
            violations.addAll(result.violations());
            // An undecided check is not a violation, but is listed as skipped so that it does not count as passed.
            List<String> skipped = new ArrayList<>(report.skipped());
            httpWriters.ifPresent(writers -> {
                violations.addAll(writers.violations());
                writers.report(counts, skipped);
            });
            result.undecided().forEach(what -> skipped.add("UNDECIDED " + what));
            return new Report(violations, skipped, counts);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Stops sending requests and closes the history file. Idempotent. */
    @Override
    public void close() {
        stopAsking();
        watchers.forEach(Watcher::stop);
        readTimer.shutdownNow();
        watchTimer.shutdownNow();
        try {
            history.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
