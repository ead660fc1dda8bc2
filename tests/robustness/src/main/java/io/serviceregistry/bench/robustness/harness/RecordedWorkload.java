package io.serviceregistry.bench.robustness.harness;

import io.serviceregistry.bench.cluster.GuaranteeViolation;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.DaemonThreadFactories;
import io.serviceregistry.bench.robustness.checker.CheckHistoryCommand;
import io.serviceregistry.bench.robustness.checker.HistoryChecker;
import io.serviceregistry.bench.robustness.checker.ResponseOrderChecker;
import io.serviceregistry.bench.robustness.checker.RobustnessReport;
import io.serviceregistry.bench.robustness.harness.FaultTestSettings.Mode;
import io.serviceregistry.bench.robustness.history.OperationHistory;
import io.serviceregistry.bench.robustness.workload.ConcurrentHttpWriters;
import io.serviceregistry.bench.robustness.workload.ConcurrentReaders;
import io.serviceregistry.bench.robustness.workload.ContendedServiceNames;
import io.serviceregistry.bench.robustness.workload.HistoryRecorder;
import io.serviceregistry.bench.robustness.workload.LockHolderClient;
import io.serviceregistry.bench.robustness.workload.RandomNodeHttpClient;
import io.serviceregistry.bench.robustness.workload.RandomOperationClient;
import io.serviceregistry.bench.robustness.workload.ResumingWatcher;
import io.serviceregistry.bench.robustness.workload.SingleNodeClient;
import io.serviceregistry.bench.robustness.workload.TokenRevocationWorkload;
import io.serviceregistry.proto.v1.InstanceFilter;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.testkit.Polling;
import io.serviceregistry.testkit.Unchecked;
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
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The part of the workload that is recorded in the history: {@link RandomOperationClient}s that use all nodes or one node each,
 * {@link ConcurrentReaders} on every node, {@link LockHolderClient}s, and three watches of all services. At the end, the checkers verify
 * the history against the nodes' Raft logs.
 */
public final class RecordedWorkload implements AutoCloseable {
    private static final int CLIENTS = 12;
    private static final int LIGHT_CLIENTS = 3;
    private static final int CLIENTS_PER_NODE = 2;
    private static final int LARGE_WRITERS = 3;
    private static final int LOCK_HOLDERS = 4;
    private static final int LIGHT_LOCK_HOLDERS = 2;
    private static final Duration THINK = Duration.ofMillis(160);
    private static final Duration PER_NODE_THINK = Duration.ofMillis(80);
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
    private final HistoryRecorder history;
    private final Optional<TokenRevocationWorkload> tokens;
    private final Optional<ConcurrentHttpWriters> httpWriters;
    private final List<RandomOperationClient> clients = new ArrayList<>();
    private final List<RandomOperationClient> largeWriters = new ArrayList<>();
    private final List<LockHolderClient> lockHolders = new ArrayList<>();
    private final Map<String, ConcurrentReaders> readers = new LinkedHashMap<>();
    private final List<ResumingWatcher> watchers = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool(DaemonThreadFactories.named("client"));
    private final ScheduledExecutorService readTimer = DaemonThreadFactories.timer("read");
    private final ScheduledExecutorService watchTimer = DaemonThreadFactories.timer("watch");
    private boolean largeWritersStarted;
    private volatile boolean writesLargeEntries;
    private volatile boolean suspended;

    /**
     * Creates the workload without starting it.
     *
     * @param connect opens a connection to the node with the given id
     * @param faulty the live set of nodes that are currently affected by a fault
     * @param servicePrefix distinguishes the services from those of earlier workloads on the same data
     */
    public RecordedWorkload(
            FaultTestSettings plan,
            RegistryCluster cluster,
            Function<String, SingleNodeClient> connect,
            Set<String> faulty,
            String servicePrefix,
            SplittableRandom seeds) {
        directory = plan.directory().resolve("recording");
        file = directory.resolve("clients" + CheckHistoryCommand.HISTORY_SUFFIX);
        readInterval = (plan.has(Mode.LIGHT_LOAD) ? LIGHT_READ : READ).dividedBy(plan.pace());
        history = new HistoryRecorder(file, faulty);
        List<String> nodes = cluster.clientFacingIds();
        List<SingleNodeClient> all = nodes.stream().map(connect).toList();
        tokens = plan.has(Mode.SECURE)
                ? Optional.of(
                        new TokenRevocationWorkload(all, cluster.operator().token(), history, seeds.split()))
                : Optional.empty();
        List<ContendedServiceNames> services =
                new ArrayList<>(List.of(new ContendedServiceNames(servicePrefix + "mixed", 3)));
        for (int i = 0; i < (plan.has(Mode.LIGHT_LOAD) ? LIGHT_CLIENTS : CLIENTS); i++) {
            add(all, services.get(0), THINK, seeds);
        }
        for (String node : nodes) {
            ContendedServiceNames ofNode = new ContendedServiceNames(servicePrefix + "through-" + node, 1);
            services.add(ofNode);
            for (int i = 0; i < (plan.has(Mode.LIGHT_LOAD) ? 1 : CLIENTS_PER_NODE); i++) {
                add(List.of(connect.apply(node)), ofNode, PER_NODE_THINK.dividedBy(plan.pace()), seeds);
            }
        }
        for (String node : nodes) {
            readers.put(node, new ConcurrentReaders(connect.apply(node), services, history, seeds.split()));
        }
        for (InstanceFilter filter : FILTERS) {
            var everything = WatchRequest.newBuilder().setFilter(filter).build();
            SplittableRandom random = seeds.split();
            Supplier<SingleNodeClient> anyNode = () -> SingleNodeClient.anyOf(all, random);
            watchers.add(
                    new ResumingWatcher(everything, anyNode, watchTimer, random, history.watch(watchers.size() + 1)));
        }
        httpWriters = plan.has(Mode.HTTP_WRITERS)
                ? Optional.of(new ConcurrentHttpWriters(new RandomNodeHttpClient(cluster, seeds.split())))
                : Optional.empty();
        for (int i = 1; i <= LARGE_WRITERS; i++) {
            largeWriters.add(new RandomOperationClient(
                    clients.size() + i,
                    all,
                    new ContendedServiceNames(servicePrefix + "large", 1),
                    READ,
                    history,
                    seeds.split()));
        }
        for (int i = 1; i <= (plan.has(Mode.LIGHT_LOAD) ? LIGHT_LOCK_HOLDERS : LOCK_HOLDERS); i++) {
            lockHolders.add(new LockHolderClient(clients.size() + LARGE_WRITERS + i, all, history, seeds.split()));
        }
    }

    private void add(
            List<SingleNodeClient> nodes, ContendedServiceNames services, Duration maxThink, SplittableRandom seeds) {
        clients.add(new RandomOperationClient(clients.size() + 1, nodes, services, maxThink, history, seeds.split()));
    }

    public void start() {
        clients.forEach(client -> threads.execute(() -> client.run(() -> !suspended)));
        lockHolders.forEach(holder -> threads.execute(() -> holder.run(() -> !suspended)));
        tokens.ifPresent(threads::execute);
        httpWriters.ifPresent(threads::execute);
        watchers.forEach(ResumingWatcher::open);
        var unused = readTimer.scheduleAtFixedRate(this::readOnce, 0, readInterval.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void readOnce() {
        if (!suspended) {
            readers.values().forEach(ConcurrentReaders::read);
        }
    }

    public void suspend(boolean suspend) {
        suspended = suspend;
    }

    /** Starts or stops additional writes whose log entries span several sectors. */
    public void writeLargeEntries(boolean write) {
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
    public void awaitWrites(int count) {
        long startNanos = history.nanos();
        long goal = writes() + count;
        Polling.await(
                "the majority to acknowledge writes",
                () -> writes() >= goal && history.lastWriteCallNanos() > startNanos);
    }

    public long writes() {
        return readers.keySet().stream().mapToLong(history::writesThrough).sum();
    }

    public Path directory() {
        return directory;
    }

    /** Returns the recorder, which also tracks the progress of the clients. */
    public HistoryRecorder history() {
        return history;
    }

    /** Sends a burst of reads with a long deadline to a node. */
    public void burst(String node, int reads) {
        readTimer.execute(() -> sendBurst(node, reads));
    }

    /** Sends a dense stream of reads to a node for 90 ms, so that some are in progress when a fault hits. */
    public void streamReads(String node) {
        for (long at = 0; at < STREAM_MILLIS; at += STREAM_STEP_MILLIS) {
            var unused = readTimer.schedule(() -> sendBurst(node, STREAM_READS), at, TimeUnit.MILLISECONDS);
        }
    }

    /** Reads from a node. If it is a voter behind replicas, reads from all of those, because any of them may rely on it. */
    private void sendBurst(String node, int reads) {
        ConcurrentReaders direct = readers.get(node);
        if (direct != null) {
            direct.burst(reads);
        } else {
            readers.values().forEach(replica -> replica.burst(Math.max(1, reads / readers.size())));
        }
    }

    /** Waits until every node has served a few more writes and reads. Returns false on timeout. */
    public boolean awaitProgress() {
        List<BooleanSupplier> goals = new ArrayList<>();
        for (String node : readers.keySet()) {
            long writes = history.writesThrough(node) + BASELINE_WRITES;
            long reads = history.readsThrough(node) + BASELINE_READS;
            goals.add(() -> history.writesThrough(node) >= writes && history.readsThrough(node) >= reads);
        }
        return Polling.until(() -> goals.stream().allMatch(BooleanSupplier::getAsBoolean));
    }

    /**
     * Waits until the history has the operations that the checkers require, which a short run on a slow machine may lack. Stops the
     * instance writers first, to leave the CPU to the other clients. After a timeout, the checkers report what is missing.
     */
    public void awaitRequiredOperations() {
        clients.forEach(RandomOperationClient::stop);
        Polling.until(
                Polling.TIMEOUT, Duration.ofSeconds(1), () -> HistoryChecker.hasRequiredOperations(historySoFar()));
    }

    private OperationHistory historySoFar() {
        Unchecked.run(history::flush);
        return Unchecked.get(() -> OperationHistory.read(file));
    }

    /** Stops the clients and readers, and waits for their in-flight requests. The watches keep running. */
    public void finish() {
        stopClients();
        Polling.await(
                "the clients to stop",
                () -> threads.isTerminated() && readers.values().stream().allMatch(ConcurrentReaders::isIdle));
    }

    private void stopClients() {
        clients.forEach(RandomOperationClient::stop);
        largeWriters.forEach(RandomOperationClient::stop);
        lockHolders.forEach(LockHolderClient::stop);
        tokens.ifPresent(TokenRevocationWorkload::stop);
        httpWriters.ifPresent(ConcurrentHttpWriters::stop);
        threads.shutdown();
        readTimer.shutdown();
    }

    /** Reads the final state of every node into the history, so that the checkers verify it. */
    public void readEverything() {
        readers.values().forEach(ConcurrentReaders::readEverything);
    }

    /** Returns the real-time order violations in the history so far, which can be checked while the nodes are running. */
    public List<GuaranteeViolation> realTimeViolations() {
        return ResponseOrderChecker.realTimeViolations(historySoFar().operations());
    }

    /**
     * Stops the workload and the nodes, exports the Raft logs of the members, runs the checkers, and adds their results to a report.
     */
    public void stopAndCheck(RegistryCluster nodes, List<String> members, RobustnessReport report) {
        finish();
        close();
        nodes.close();
        for (String node : members) {
            int exitCode = nodes.exportLog(
                    node,
                    directory.resolve(node + CheckHistoryCommand.LOG_SUFFIX).toAbsolutePath());
            if (exitCode != 0) {
                report.violated(
                        "AckedMeansDurable", "the log of " + node + " cannot be exported: exit code " + exitCode);
                return;
            }
        }
        report.append("", Unchecked.get(() -> CheckHistoryCommand.check(directory)));
        httpWriters.ifPresent(writers -> writers.addTo(report));
    }

    /** Stops sending requests and closes the history file. Idempotent. */
    @Override
    public void close() {
        stopClients();
        watchers.forEach(ResumingWatcher::stop);
        readTimer.shutdownNow();
        watchTimer.shutdownNow();
        Unchecked.run(history::close);
    }
}
