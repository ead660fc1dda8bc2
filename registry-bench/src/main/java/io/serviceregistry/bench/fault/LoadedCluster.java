package io.serviceregistry.bench.fault;

import io.serviceregistry.bench.check.Violation;
import io.serviceregistry.bench.cluster.MovableClocks;
import io.serviceregistry.bench.cluster.NetworkNamespaces;
import io.serviceregistry.bench.cluster.PowerDisks;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.BackgroundThreads;
import io.serviceregistry.bench.storm.Ground;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A cluster of node processes with a running workload, into which faults can be injected. */
final class LoadedCluster extends WatchedCluster implements Ground {
    /** The interval between certificate renewals. */
    private static final Duration RENEWAL = Duration.ofSeconds(10);

    /**
     * The maximum TLS connection age, which is shorter than the lifetime of a root CA. Calls get a sixth of it to finish, which must exceed
     * the 2 s deadline of the late-renewing clients.
     */
    private static final Duration CONNECTION_AGE = Duration.ofSeconds(15);

    private final ScheduledExecutorService renewer =
            Executors.newSingleThreadScheduledExecutor(BackgroundThreads.named("certificates"));
    private final FaultPlan plan;
    private final Surroundings surroundings;
    private final Set<String> sick = ConcurrentHashMap.newKeySet();
    private final Set<String> down = ConcurrentHashMap.newKeySet();
    private final List<Violation> deaths = new ArrayList<>();
    private final Load load;

    /**
     * @param surroundings the network, clocks and disks on which the nodes run
     */
    LoadedCluster(FaultPlan plan, Surroundings surroundings) {
        super(planned(plan, surroundings), NOW_AND_THEN);
        this.plan = plan;
        this.surroundings = surroundings;
        this.load = new Load(plan, cluster(), sick);
    }

    private static RegistryCluster planned(FaultPlan plan, Surroundings surroundings) {
        RegistryCluster cluster =
                new RegistryCluster(plan.nodes(), plan.directory(), plan.java(), plan.settings(), surroundings.site());
        if (plan.httpWriters()) {
            cluster.withHttp().withSettings(id -> HttpWriters.SETTINGS);
        }
        return plan.secure() ? cluster.withTls(CONNECTION_AGE).withRights() : cluster;
    }

    /**
     * Starts the nodes and then the workload, and reports the progress.
     *
     * @throws IllegalStateException if the cluster does not become healthy
     */
    void start(Consumer<String> progress) {
        start();
        cluster().certificates().ifPresent(files -> {
            var unused = renewer.scheduleWithFixedDelay(
                    files::renew, RENEWAL.toSeconds(), RENEWAL.toSeconds(), TimeUnit.SECONDS);
        });
        load.start(calls().get(0), progress);
    }

    Load load() {
        return load;
    }

    @Override
    public Optional<String> leader() {
        return watch().leader();
    }

    @Override
    public void attack(String node) {
        sick.add(node);
    }

    @Override
    public void mayEnd(String node) {
        down.add(node);
    }

    @Override
    public synchronized void restart(String node) {
        watch().forget(node);
        super.restart(node);
        down.remove(node);
    }

    @Override
    public Path data(String node) {
        return plan.directory().resolve(node);
    }

    @Override
    public void growLog() {
        Ballast.write(cluster());
    }

    boolean hasNetwork() {
        return surroundings.hasNetwork();
    }

    @Override
    public NetworkNamespaces network() {
        return surroundings.network();
    }

    @Override
    public MovableClocks clocks() {
        return surroundings.clocks();
    }

    @Override
    public PowerDisks disks() {
        return surroundings.disks();
    }

    @Override
    public List<InetSocketAddress> listens(String node) {
        return cluster().listens(node);
    }

    @Override
    public void elapse(Duration time) {
        Waiting.elapse(time);
    }

    /**
     * Waits until all nodes are ready, agree on the leader, and have applied every entry that was known to be committed at the time of the
     * call.
     *
     * @return empty on success, or the problem if a node has exited or {@link Waiting#PATIENCE} has elapsed
     */
    Optional<String> awaitHealth() {
        long goal = Math.max(watch().commitIndex(), load.recorded().history().lastLogIndex());
        Waiting.until(() -> ended().isPresent() || watch().ailment(goal).isEmpty());
        Optional<String> ailment = ended().or(() -> watch().ailment(goal));
        if (ailment.isEmpty()) {
            sick.clear();
        }
        return ailment;
    }

    /** Returns a description of the first node that has exited, if any. Such a node is not restarted. */
    private Optional<String> ended() {
        return nodes().stream()
                .filter(node -> !process(node).isAlive())
                .map(node -> node + " has exited with code "
                        + process(node).exitCode().orElseThrow())
                .findFirst();
    }

    /** Returns {@link #violations} plus the real-time order violations in the history so far. Slower, because it reads the history file. */
    List<Violation> violationsInHistory() {
        List<Violation> violations = violations();
        violations.addAll(load.recorded().contradictions());
        return violations;
    }

    /** Returns the violations found so far, without checking the recorded history. */
    List<Violation> violations() {
        List<Violation> violations = load.violations();
        violations.addAll(digests().violations());
        for (String node : nodes()) {
            if (!down.contains(node) && !process(node).isAlive()) {
                down.add(node);
                deaths.add(new Violation(
                        "Availability",
                        node + " exited unexpectedly with code "
                                + process(node).exitCode().orElse(-1)));
            }
        }
        violations.addAll(deaths);
        return violations;
    }

    /**
     * Stops the workload and the nodes, checks the history, and returns the report with the checkers' results and the skipped faults added.
     */
    Report judged(Report report) {
        Report judged = load.recorded().judge(cluster(), report);
        List<String> skipped = new ArrayList<>(surroundings.skipped());
        skipped.addAll(judged.skipped());
        if (!judged.isClean()) {
            surroundings.keep();
        }
        return new Report(judged.violations(), skipped, judged.counts());
    }

    @Override
    public void close() {
        if (closes()) {
            renewer.shutdownNow();
            load.stop();
            super.close();
            load.close();
        }
    }
}
