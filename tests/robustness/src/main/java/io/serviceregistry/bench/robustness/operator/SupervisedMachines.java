package io.serviceregistry.bench.robustness.operator;

import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.robustness.checker.DigestChecker;
import io.serviceregistry.bench.robustness.harness.FaultTestSettings;
import io.serviceregistry.bench.robustness.operator.NodeLaunch.Expectation;
import io.serviceregistry.proto.v1.NodeRole;
import io.serviceregistry.testkit.MemberAddresses;
import io.serviceregistry.testkit.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The machines of a run. They are supervised, and nodes are killed at random, only while the caller waits in {@link #await} or {@link #until}.
 * A kill therefore never races with a change of a data directory.
 */
final class SupervisedMachines implements AutoCloseable {
    static final List<String> NODE_IDS = List.of("n1", "n2", "n3", "n4", "n5");

    /** The machine that is never a member. It runs clones. */
    static final String SPARE = "n6";

    private static final int KILL_ONE_IN = 8;
    private static final int MAX_KILL_DELAY_MILLIS = 3_000; // about the duration of a start or a membership change

    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(20);

    /** During a wait, the workload runs only in the first second of each such period. */
    private static final int WORKLOAD_PERIOD_SECONDS = 5;

    private record PlannedKill(String machine, long atNanos) {}

    private final RegistryCluster processes;
    private final Map<String, SupervisedMachine> machines = new TreeMap<>();
    private final List<PlannedKill> plannedKills = new ArrayList<>();
    private final RandomGenerator random;
    private final Consumer<String> progress;
    private DigestChecker digests = new DigestChecker();
    private boolean frequentSnapshots;
    private int kills;
    private volatile boolean workloadPaused;

    SupervisedMachines(FaultTestSettings plan, RandomGenerator random, Consumer<String> progress) {
        this.random = random;
        this.progress = progress;
        processes = new RegistryCluster(
                NODE_IDS.size() + 1, plan.directory().toAbsolutePath(), plan.java(), plan.settings());
        processes.ids().forEach(name -> machines.put(name, new SupervisedMachine(name, processes)));
        processes.withMemberList(this::memberList).withSettings(this::settings);
    }

    RegistryCluster processes() {
        return processes;
    }

    SupervisedMachine get(String name) {
        return Objects.requireNonNull(machines.get(name), name);
    }

    List<SupervisedMachine> active() {
        return machines.values().stream().filter(SupervisedMachine::isActive).toList();
    }

    /** Returns true if the workload may use a machine. Thread-safe. */
    boolean takesWorkload(String name) {
        return !workloadPaused && get(name).takesWorkload();
    }

    /** Returns the ready leader with the highest term, ignoring the nodes of other bootstraps. */
    Optional<SupervisedMachine> findLeader() {
        return active().stream()
                .filter(machine -> machine.launch().expectation() != Expectation.OTHER_CLUSTER)
                .filter(machine -> machine.status().getReady()
                        && machine.status().getHeader().getRole() == NodeRole.NODE_ROLE_LEADER)
                .max(Comparator.comparingLong(machine -> machine.status().getTerm()));
    }

    void start(NodeLaunch launch) {
        start(launch.nodeId(), launch);
    }

    /** Starts a node without waiting for it. */
    void start(String machine, NodeLaunch launch) {
        get(machine).configure(launch);
        get(machine).start();
        maybeKillSoon(machine);
    }

    void kill(List<String> names) {
        names.forEach(name -> get(name).kill());
    }

    void pause(List<String> names) {
        names.forEach(name -> get(name).pause());
    }

    /** Decides at random whether to interrupt the current step by killing and restarting the given node or the leader. */
    void maybeKillSoon(String machine) {
        if (random.nextInt(KILL_ONE_IN) == 0) {
            String victim = random.nextBoolean()
                    ? machine
                    : findLeader().map(SupervisedMachine::name).orElse(machine);
            long delayNanos = TimeUnit.MILLISECONDS.toNanos(random.nextInt(MAX_KILL_DELAY_MILLIS));
            plannedKills.add(new PlannedKill(victim, System.nanoTime() + delayNanos));
        }
    }

    boolean hasPlannedKills() {
        return !plannedKills.isEmpty();
    }

    int kills() {
        return kills;
    }

    /** Chooses whether the nodes that start from now on take a snapshot every few seconds, or none at all. */
    void setFrequentSnapshots(boolean enabled) {
        frequentSnapshots = enabled;
    }

    /** Starts a new comparison of state digests, because a recovered cluster reuses log indexes. */
    DigestChecker resetDigests() {
        digests = new DigestChecker();
        return digests;
    }

    /** Supervises the nodes until a condition is true. Throws {@link IllegalStateException} on timeout. */
    void await(String what, BooleanSupplier condition) {
        long endNanos = System.nanoTime() + Polling.TIMEOUT.toNanos();
        while (!until(REPORT_INTERVAL, condition)) {
            String waiting = "waiting for " + what + ' '
                    + active().stream().map(SupervisedMachine::describe).toList();
            if (System.nanoTime() - endNanos >= 0) {
                throw new IllegalStateException("timed out " + waiting);
            }
            progress.accept("  still " + waiting);
        }
    }

    /** Supervises the nodes until a condition is true. Returns false on timeout. */
    boolean until(Duration timeout, BooleanSupplier condition) {
        long startNanos = System.nanoTime();
        return Polling.until(timeout, () -> {
            machines.values().forEach(machine -> machine.supervise(digests, progress));
            plannedKills.removeIf(this::killIfDue);
            boolean done = condition.getAsBoolean();
            // Leaves the CPU to nodes that start or catch up, which on a busy machine would otherwise take minutes.
            long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
            workloadPaused = (!done && seconds % WORKLOAD_PERIOD_SECONDS != 0)
                    || machines.values().stream().anyMatch(SupervisedMachine::isStarting);
            return done;
        });
    }

    private boolean killIfDue(PlannedKill kill) {
        boolean due = System.nanoTime() - kill.atNanos() >= 0;
        SupervisedMachine victim = get(kill.machine());
        if (due && victim.isActive()) {
            progress.accept("  " + victim.name() + " is killed and restarted");
            victim.kill();
            victim.start();
            kills++;
        }
        return due;
    }

    private List<MemberAddresses> memberList(String machine) {
        NodeLaunch launch = get(machine).launch();
        return launch.listed().stream()
                .map(id -> processes
                        .member(id.equals(launch.nodeId()) ? machine : id)
                        .withId(id))
                .toList();
    }

    /** Nodes never purge their logs, so that the checkers can replay every entry. */
    private String settings(String machine) {
        return get(machine).launch().yaml() + """
                kv:
                  enabled: true
                  max-write-size-per-second: 100MB
                raft:
                  snapshot-commands: %d
                  snapshot-interval: 24h
                  preserved-log-entries: 10000000
                """.formatted(frequentSnapshots ? 300 : 1_000_000_000);
    }

    @Override
    public void close() {
        processes.close();
        machines.values().forEach(SupervisedMachine::close);
    }
}
