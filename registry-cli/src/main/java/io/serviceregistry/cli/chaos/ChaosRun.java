package io.serviceregistry.cli.chaos;

import io.serviceregistry.cli.chaos.application.ApplicationContainers;
import io.serviceregistry.cli.chaos.application.ApplicationObserver;
import io.serviceregistry.cli.chaos.application.CrashDetector;
import io.serviceregistry.cli.chaos.application.InjectedFault;
import io.serviceregistry.cli.chaos.application.OutageEvent;
import io.serviceregistry.cli.cluster.ClusterStatusReport;
import io.serviceregistry.cli.compose.ComposeException;
import io.serviceregistry.cli.compose.ComposeNode;
import io.serviceregistry.cli.compose.ContainerFault;
import io.serviceregistry.cli.compose.ContainerFaultInjector;
import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.cli.time.PollingDeadline;
import io.serviceregistry.client.RegistryClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Injects one fault after another into the nodes or the application while a workload runs. Before each fault, the cluster must be healthy
 * and serving requests, or the fault would prove nothing. The last fault is always reverted.
 */
public final class ChaosRun implements AutoCloseable {
    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);
    private static final int MIN_FAULT_MILLIS = 500;
    private static final int MAX_FAULT_MILLIS = 6_000;
    private static final int CALLS_BETWEEN_FAULTS = 20; // minimum writes and reads between two faults

    private final ChaosPlan plan;
    private final ChaosTargets targets;
    private final ContainerFaultInjector faults;
    private final Supplier<ClusterStatusReport> clusterStatus;
    private final CliClock clock;
    private final Consumer<String> progress;
    private final SplittableRandom random;
    private final ChaosRecorder recorder = new ChaosRecorder();
    private final ChaosWorkload load;
    private final MirrorChecker mirrors;
    private final ChaosExpiryCheck expiry;
    private final Map<ContainerFault, Long> injected = new EnumMap<>(ContainerFault.class);
    private final ApplicationObserver application;
    private final GroupFaults groupFaults;
    private final List<FaultSchedule.Entry> scheduled = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();
    private final ActiveFault activeFault = new ActiveFault();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final CrashDetector nodeCrashes;
    private final long startNanos;
    private volatile boolean closing;

    /**
     * Creates a chaos run, which {@link #run} starts.
     *
     * @param nodes the nodes' containers, each with the address at which this machine reaches it
     * @param application observes the application, if the user has asked for that
     * @param clusterStatus returns the current cluster status, with the state digests of all nodes compared
     * @param connect creates a client for the given addresses
     * @param progress receives progress messages, one line at a time
     */
    public ChaosRun(
            ChaosPlan plan,
            Map<ComposeNode, String> nodes,
            ContainerFaultInjector faults,
            ApplicationObserver application,
            Supplier<ClusterStatusReport> clusterStatus,
            Function<List<String>, RegistryClient> connect,
            CliClock clock,
            Consumer<String> progress) {
        this.plan = plan;
        this.faults = faults;
        this.clusterStatus = clusterStatus;
        this.clock = clock;
        this.progress = progress;
        this.random = new SplittableRandom(plan.seed());
        this.targets = new ChaosTargets(nodes, random);
        Map<String, String> addresses = targets.voterAddresses();
        this.load = new ChaosWorkload(
                "chaos-" + plan.seed(),
                addresses,
                targets.readReplicaAddresses(),
                connect,
                recorder,
                clock,
                random.split());
        this.mirrors = new MirrorChecker(load.clientsByNode(), recorder);
        this.expiry = new ChaosExpiryCheck(
                "chaos-" + plan.seed() + "-abandoned",
                addresses,
                targets.readReplicaAddresses(),
                connect,
                load.clientsByNode(),
                clock);
        this.application = application;
        this.groupFaults = new GroupFaults(targets.voters(), faults, activeFault, application, random);
        this.nodeCrashes = application.containers().newNodeCrashDetector();
        this.startNanos = clock.monotonicNanos();
    }

    /**
     * Injects all planned faults, stopping at the first violation, and returns the report.
     *
     * @param checkpoint receives the report so far, at the start and after each fault
     */
    public ChaosReport run(Consumer<ChaosReport> checkpoint) throws InterruptedException {
        checkpoint.accept(new ChaosReport(Map.of(), List.of(), List.of()));
        List<ContainerFault> kinds = supportedKinds();
        if (kinds.isEmpty()) {
            throw new ComposeException("none of the requested faults can be injected: " + String.join("; ", skipped));
        }
        if (!awaitHealthy()) {
            recorder.addViolation("Availability: the cluster is not healthy before the first fault: " + problem());
            return report();
        }
        load.start(plan.leases());
        expiry.start(new SplittableRandom(plan.seed()), this::skip);
        logProgress(plan.leases() + " leases are being renewed; writing to and reading from all nodes");
        expiry.onLeaderSeen(application::leaderSeen);
        application.start(this::logProgress);
        if (application.canContinue()) {
            injectFaults(kinds, checkpoint);
        }
        application.finish();
        if (isClean()) {
            expiry.awaitEnd(condition -> await("the abandoned test leases have not expired", condition));
        }
        load.verify();
        if (recorder.violations().isEmpty() && !awaitHealthy()) {
            recorder.addViolation("SameDigestAtSameIndex: " + problem());
        }
        return report();
    }

    private void injectFaults(List<ContainerFault> kinds, Consumer<ChaosReport> checkpoint)
            throws InterruptedException {
        ApplicationContainers containers = application.containers();
        FaultSchedule schedule = new FaultSchedule(
                kinds, application.plan().scopes(), application.plan().meanwhile(), containers::groups, random);
        Integer count = plan.faults();
        var services = containers.byRegisteredService().values();
        scheduled.addAll(count == null ? schedule.cover(services) : schedule.draw(count));
        nodeCrashes.reset();
        for (int done = 0; done < scheduled.size() && isClean() && application.canContinue(); done++) {
            int number = done + 1;
            injectFault(number, scheduled.get(done));
            if (!closing) { // otherwise the fault was cut short, and its verdict means nothing
                checkpoint.accept(report());
            }
            // The repetition comes next, because another fault could move the caller to a replica that has had its
            // turn.
            if (count == null && application.wasLastFaultUnnoticed()) {
                schedule.findRepetition(scheduled.get(done), services).ifPresent(next -> scheduled.add(number, next));
            }
        }
    }

    private List<ContainerFault> supportedKinds() {
        List<ContainerFault> left = new ArrayList<>(plan.kinds());
        for (ContainerFault kind : EnumSet.copyOf(left)) {
            groupFaults
                    .unsupportedReason(kind)
                    .or(() -> faults.unsupportedReason(kind, targets.voters()))
                    .ifPresent(reason -> {
                        skip(kind + ": " + reason);
                        left.removeIf(kind::equals);
                    });
        }
        return left;
    }

    private void skip(String what) {
        skipped.add(what);
        logProgress("SKIPPED: " + what);
    }

    private boolean isClean() {
        return recorder.violations().isEmpty() && !expiry.hasViolations();
    }

    private void injectFault(int number, FaultSchedule.Entry entry) throws InterruptedException {
        ContainerFault kind = entry.kind();
        long writes = recorder.writes.sum() + CALLS_BETWEEN_FAULTS;
        long reads = recorder.reads.sum() + CALLS_BETWEEN_FAULTS;
        if (!await(
                "the cluster is not serving the test clients",
                () -> recorder.writes.sum() >= writes && recorder.reads.sum() >= reads)) {
            recorder.addViolation("Availability: the cluster is not serving requests before fault " + number);
            return;
        }
        if (kind.changesDisk() && !awaitRedundancy()) {
            recorder.addViolation("Availability: not all members are ready voters before fault " + number);
            return;
        }
        if (kind == ContainerFault.CUT && !awaitMirrors("before fault " + number)) {
            return;
        }
        List<ComposeNode> hit =
                kind.hitsApplication() || kind.stopsRegistry() ? hitGroup(number, entry) : hitNode(number, kind);
        application.revertStarts();
        activeFault.revert();
        application.faultReverted();
        injected.merge(kind, 1L, Long::sum);
        awaitRecovery(kind, hit.stream().map(ComposeNode::id).collect(Collectors.joining(", ")));
        nodeCrashes
                .check(hit.stream().map(ComposeNode::container).toList())
                .forEach(node -> recorder.addViolation("Availability: " + CrashDetector.describe(node)));
        application.judgeFault(isClean());
    }

    /** Injects a fault into several nodes or into the application, waits for its duration, and returns the nodes that it hit. */
    private List<ComposeNode> hitGroup(int number, FaultSchedule.Entry entry) throws InterruptedException {
        GroupFaults.Choice choice = groupFaults.choose(entry, plan.duration());
        announce(choice.describe(number), choice.duration());
        choice.nodes().forEach(node -> expiry.markFaulty(node.id()));
        groupFaults.inject(choice);
        return choice.nodes();
    }

    /** Injects a fault into the leader or a random node, waits for its duration, and returns the nodes that it hit. */
    private List<ComposeNode> hitNode(int number, ContainerFault kind) throws InterruptedException {
        String leader = clusterStatus.get().leader().orElse("");
        ComposeNode node = targets.choose(kind, leader);
        Duration duration = Objects.requireNonNullElse(
                plan.duration(), Duration.ofMillis(random.nextInt(MIN_FAULT_MILLIS, MAX_FAULT_MILLIS)));
        boolean cutsLink = kind == ContainerFault.CUT;
        String target = cutsLink
                ? "between the datacenters"
                : "of " + node.id() + (node.id().equals(leader) ? " (leader)" : "");
        announce(new InjectedFault(number, kind, OutageEvent.NOTHING, kind + " " + target, List.of()), duration);
        if (!cutsLink) {
            expiry.markFaulty(node.id());
        }
        activeFault.inject(() -> faults.inject(kind, node, random));
        application.observeFor(duration);
        if (cutsLink) {
            logProgress("  " + mirrors.readAll());
        }
        return cutsLink ? List.of() : List.of(node);
    }

    private void announce(InjectedFault fault, Duration duration) {
        logProgress(String.format(
                Locale.ROOT,
                "%d of %d: %s for %.1f s",
                fault.number(),
                scheduled.size(),
                fault.description(),
                duration.toMillis() / 1e3));
        application.faultStarts(fault);
    }

    private void awaitRecovery(ContainerFault kind, String target) {
        long endedNanos = clock.monotonicNanos();
        if (!awaitHealthy()) {
            recorder.addViolation("Availability: the cluster does not recover: " + problem());
            return;
        }
        if (kind.changesDisk() && !awaitRedundancy()) {
            recorder.addViolation("Availability: " + target + " does not rejoin as a voter after its " + kind);
            return;
        }
        if (kind == ContainerFault.CUT && !awaitMirrors("after the link was healed")) {
            return;
        }
        expiry.markRecovered();
        double recoverySeconds = (clock.monotonicNanos() - endedNanos) / 1e9;
        logProgress(String.format(
                Locale.ROOT,
                "  recovered %.1f s after the fault; %,d writes, %,d reads, %,d renewals so far",
                recoverySeconds,
                recorder.writes.sum(),
                recorder.reads.sum(),
                load.renewals()));
    }

    /** Waits until every node votes and every member is ready, so that no other disk is being repaired or replaced. */
    private boolean awaitRedundancy() {
        List<String> ids = targets.voters().stream().map(ComposeNode::id).toList();
        return await("not all members are ready voters", () -> load.areReadyVoters(ids));
    }

    /** Waits until every mirror has been confirmed by its remote cluster, and records a violation if one is not. */
    private boolean awaitMirrors(String when) {
        long sinceNanos = clock.monotonicNanos();
        Supplier<Optional<String>> lagging =
                () -> mirrors.findOlderThan(Duration.ofNanos(clock.monotonicNanos() - sinceNanos));
        if (await("the mirrors are not current", () -> lagging.get().isEmpty())) {
            return true;
        }
        recorder.addViolation("Availability: the mirrors are not current " + when + ": "
                + lagging.get().orElse(""));
        return false;
    }

    private boolean awaitHealthy() {
        return await(this::problem, () -> {
            ClusterStatusReport status = clusterStatus.get();
            return areVotersHealthy(status) && unreadyReplicas(status).isEmpty();
        });
    }

    private boolean areVotersHealthy(ClusterStatusReport status) {
        // A single node has no other node to compare its state with.
        return targets.voters().size() == 1 ? status.isServing() : status.isHealthy();
    }

    /** Also queries each read replica itself, because the leader's last report may be from before the fault. */
    private List<String> unreadyReplicas(ClusterStatusReport status) {
        return targets.readReplicaAddresses().entrySet().stream()
                .filter(replica -> !status.replicas().isReady(replica.getKey()) || !load.isReady(replica.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private String problem() {
        ClusterStatusReport status = clusterStatus.get();
        return areVotersHealthy(status)
                ? status.replicas()
                        .findProblem()
                        .orElseGet(() -> "not ready: " + String.join(", ", unreadyReplicas(status)))
                : status.problem();
    }

    private boolean await(String obstacle, BooleanSupplier condition) {
        return await(() -> obstacle, condition);
    }

    private boolean await(Supplier<String> obstacle, BooleanSupplier condition) {
        return PollingDeadline.of(clock, RECOVERY_TIMEOUT, POLL_INTERVAL)
                .await(condition, PROGRESS_INTERVAL, () -> logProgress("  waiting: " + obstacle.get()));
    }

    private void logProgress(String line) {
        progress.accept(String.format(Locale.ROOT, "%7.1f s  %s", (clock.monotonicNanos() - startNanos) / 1e9, line));
    }

    private ChaosReport report() {
        Map<String, Long> counts = new LinkedHashMap<>();
        injected.forEach((kind, times) -> counts.put(kind.toString(), times));
        counts.putAll(recorder.counts(load.renewed(), load.renewals()));
        ChaosRecorder all = new ChaosRecorder(); // a copy, so that a later report repeats no violation
        recorder.violations().forEach(all::addViolation);
        expiry.addTo(counts, all);
        return new ChaosReport(counts, skipped, all.violations());
    }

    /** Reverts the active fault, if any, and stops the workload. Thread-safe and idempotent. */
    @Override
    public void close() {
        closing = true;
        try {
            activeFault.close();
        } finally {
            if (closed.compareAndSet(false, true)) {
                application.close();
                expiry.close();
                load.close();
            }
        }
    }
}
