package io.serviceregistry.cli.chaos.application;

import io.serviceregistry.cli.chaos.probe.ProbeLoop;
import io.serviceregistry.cli.chaos.probe.ProbePeriod;
import io.serviceregistry.cli.chaos.probe.ProbeSummary;
import io.serviceregistry.cli.compose.ComposeContainer;
import io.serviceregistry.cli.compose.ContainerFault;
import io.serviceregistry.cli.output.HumanDuration;
import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.cli.time.PollingDeadline;
import io.serviceregistry.cli.time.RunClock;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceChanges;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.WatchListener;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.WatchedInstances;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Follows the application through a chaos run, with a probe and a watch, and judges each fault. One thread drives it. Any thread may report
 * a leader or close it.
 */
public final class ApplicationObserver implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);
    private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(60);

    /** Keeps a lease of hours from stalling the run. */
    private static final Duration MAX_LEASE_WAIT = Duration.ofMinutes(5);

    /** How long calls must succeed before the application counts as recovered. */
    private static final Duration STABLE = Duration.ofSeconds(2);

    /** With this many calls for each replica, a caller that chooses at random misses a given one in under 2% of the faults. */
    private static final long CALLS_PER_REPLICA = 4;

    /** Matches the services of the generated load, including those that a killed run has left. */
    private static final Pattern WORKLOAD = Pattern.compile("chaos--?[0-9]+(-abandoned)?");

    private final ApplicationPlan plan;
    private final ApplicationContainers containers;
    private final RegistryClient client;
    private final CliClock clock;
    private final RunClock time;
    private final @Nullable ProbeLoop probe;
    private final InstanceCensus census;
    private final ChaosTimeline timeline;
    private final CrashDetector crashes;
    private final Consumer<FaultEvidence> recording;
    private final List<FaultOutcome> outcomes = new ArrayList<>();
    private final List<String> baselineProblems = new ArrayList<>();
    private volatile List<Instance> instances = List.of();
    private volatile Consumer<String> progress = line -> {};
    private ProbeSummary baseline = ProbeSummary.NONE;
    private boolean recovered = true;
    private List<FaultEvidence.Exit> failedStarts = List.of();
    private long startMillis;
    private volatile @Nullable Long endMillis;
    private @Nullable InjectedFault fault;
    private long faultStartMillis;
    private @Nullable Long eventMillis;
    private long revertMillis;
    private long revertedMillis;

    /** Creates an observer, which passes the evidence of each fault to the recording. Its watch ends when the caller closes the client. */
    public ApplicationObserver(
            ApplicationPlan plan,
            ApplicationContainers containers,
            RegistryClient client,
            CliClock clock,
            Consumer<FaultEvidence> recording) {
        this.recording = recording;
        this.timeline = new ChaosTimeline(containers::containerOf);
        this.crashes = containers.newCrashDetector();
        this.plan = plan;
        this.containers = containers;
        this.client = client;
        this.clock = clock;
        this.time = new RunClock(clock);
        this.probe = plan.probe() == null ? null : new ProbeLoop(plan.probe(), time);
        this.census = new InstanceCensus(
                () -> instances, key -> client.getInstance(key).instance());
        this.startMillis = time.unixMillis();
    }

    public ApplicationPlan plan() {
        return plan;
    }

    public ApplicationContainers containers() {
        return containers;
    }

    /** Returns the time in which the probe makes several calls for each replica of the largest named service. */
    public Duration timeToCallEachReplica() {
        int replicas = containers.byRegisteredService().values().stream()
                .mapToInt(List::size)
                .max()
                .orElse(0);
        return plan.probe() == null
                ? Duration.ZERO
                : Duration.ofSeconds(CALLS_PER_REPLICA * replicas)
                        .dividedBy(plan.probe().rate());
    }

    /** Starts to observe, waits until the application works, and measures the baseline. */
    public void start(Consumer<String> progress) throws InterruptedException {
        if (!plan.observed()) {
            return;
        }
        this.progress = progress;
        startMillis = time.unixMillis();
        watchInstances();
        if (plan.isJudged()) {
            Optional<String> missingNetwork = containers.findMissingNetwork();
            missingNetwork.ifPresent(progress);
            if (instances.isEmpty() && containers.areAllDetached()) {
                baselineProblems.add("no instance is registered");
            } else {
                measureBaseline();
            }
            if (!baselineProblems.isEmpty()) {
                missingNetwork.ifPresent(baselineProblems::add);
            }
        }
        List<InstanceSpec> expected = census.expectCurrent();
        containers.setInstances(expected);
        if (plan.isJudged() && expected.isEmpty() && probe == null) {
            baselineProblems.add(
                    "there is no probe, and the namespace " + plan.namespace() + " has no healthy instance");
        }
        for (ComposeContainer container : containers.named()) {
            if (containers.instancesOf(List.of(container)).isEmpty()) {
                progress.accept(
                        "no instance in the namespace " + plan.namespace() + " has the address of " + container.name());
            }
        }
        if (canContinue()) {
            plan.scopes().forEach(containers::groups); // rejects a missing zone before the first fault
        }
    }

    /** Returns false if the application is broken, so that another fault would prove nothing. */
    public boolean canContinue() {
        return recovered && baselineProblems.isEmpty();
    }

    /** Returns true if the probe ran during the last fault, and none of its calls failed or was slow. */
    public boolean wasLastFaultUnnoticed() {
        return !outcomes.isEmpty() && outcomes.get(outcomes.size() - 1).probe().isUnaffected();
    }

    public void leaderSeen(String node) {
        if (endMillis == null) {
            timeline.leaderSeen(node, time.unixMillis());
        }
    }

    public void faultStarts(InjectedFault fault) {
        this.fault = fault;
        faultStartMillis = time.unixMillis();
        eventMillis = null;
        failedStarts = List.of();
        timeline.identifyContainers(instances);
        census.doubtLeases();
    }

    public void outageEventStarts() {
        eventMillis = time.unixMillis();
    }

    /** Records the containers that did not survive their start during an outage, before the end of the fault starts them again. */
    public void checkStarted() {
        List<String> started = idsOf(Objects.requireNonNull(fault).containers());
        failedStarts = containers.inspectAgain().stream()
                .filter(container ->
                        started.contains(container.id()) && (!container.isRunning() || container.restarts() > 0))
                .map(container -> exitOf(container, " after it started without the registry"))
                .toList();
    }

    public void revertStarts() {
        revertMillis = time.unixMillis();
    }

    public void faultReverted() {
        revertedMillis = time.unixMillis();
    }

    /** Waits, and reports the probe's results meanwhile. */
    public void observeFor(Duration duration) throws InterruptedException {
        Duration left = duration;
        while (probe != null && left.compareTo(PROGRESS_INTERVAL) > 0) {
            clock.sleep(PROGRESS_INTERVAL);
            left = left.minus(PROGRESS_INTERVAL);
            progress.accept("  " + probe.soFar().describe());
        }
        clock.sleep(left);
    }

    /** Waits until the application has recovered from the reverted fault, and judges it unless the registry has failed. */
    public void judgeFault(boolean registryIsClean) throws InterruptedException {
        InjectedFault ended = Objects.requireNonNull(fault);
        List<FaultOutcome.Finding> findings = List.of();
        ApplicationVerdict verdict = ApplicationVerdict.NOT_JUDGED;
        ProbeSummary calls;
        if (!plan.isJudged() || !registryIsClean) {
            calls = endPeriod().summary();
        } else {
            FaultEvidence evidence = awaitEvidence(ended);
            recording.accept(evidence);
            calls = evidence.probe().summary();
            findings = FaultJudge.judge(evidence, plan.thresholds());
            verdict = findings.isEmpty() ? ApplicationVerdict.PASSED : ApplicationVerdict.FAILED;
            progress.accept("  application " + verdict.text() + (probe == null ? "" : ": " + calls.describe())
                    + (recovered ? "" : "; it has not recovered, so the run ends"));
        }
        outcomes.add(new FaultOutcome(
                ended,
                faultStartMillis,
                eventMillis,
                revertedMillis,
                time.unixMillis(),
                verdict,
                calls,
                timeline.absencesSince(faultStartMillis),
                findings));
    }

    /** Ends the observation. Idempotent. */
    public void finish() {
        close();
        if (endMillis == null) {
            endMillis = time.unixMillis();
        }
    }

    /**
     * Returns what has been observed so far, or empty if the plan asks for no observation.
     *
     * @param kinds the kinds of fault that the run should inject
     * @param complete whether the run has ended
     */
    public Optional<ApplicationReport> findReport(List<ContainerFault> kinds, boolean complete) {
        if (!plan.observed()) {
            return Optional.empty();
        }
        long untilMillis = Objects.requireNonNullElseGet(endMillis, time::unixMillis);
        return Optional.of(new ApplicationReport(
                plan,
                startMillis,
                untilMillis,
                baseline,
                List.copyOf(baselineProblems),
                List.copyOf(outcomes),
                timeline.leaders(),
                timeline.changes().stream()
                        .filter(change -> change.atMillis() <= untilMillis)
                        .toList(),
                probe == null ? List.of() : probe.seconds(),
                CoverageGaps.of(containers, kinds, outcomes),
                complete));
    }

    @Override
    public void close() {
        progress = line -> {};
        if (probe != null) {
            probe.close();
        }
    }

    private void watchInstances() {
        CompletableFuture<Void> recorded = new CompletableFuture<>();
        client.watch(WatchQuery.of().inNamespace(plan.namespace()).withFilter(InstanceFilter.ALL), new WatchListener() {
                    @Override
                    public void synced(WatchedInstances previous, WatchedInstances current) {
                        try {
                            update(current);
                        } finally {
                            recorded.complete(null);
                        }
                    }

                    @Override
                    public void changed(InstanceChanges changes, WatchedInstances current) {
                        update(current);
                    }
                })
                .awaitSynced(SYNC_TIMEOUT);
        recorded.join();
    }

    private void update(WatchedInstances current) {
        List<Instance> own = current.all().stream()
                .filter(instance -> !WORKLOAD.matcher(instance.key().service()).matches())
                .toList();
        timeline.update(own, time.unixMillis())
                .forEach(change -> progress.accept(
                        "  " + ChaosTimeline.nameOf(change.key(), change.container()) + " is " + change.status()));
        instances = own;
    }

    private void measureBaseline() throws InterruptedException {
        progress.accept("waiting until the application works");
        if (probe != null) {
            probe.start();
        }
        census.doubtLeases();
        boolean works = await(() -> census.areLeasesSettled() && callsSucceed()) || callsSucceed();
        baseline = endPeriod().summary();
        if (!works && baseline.failed() > 0) {
            baselineProblems.add(baseline.failed() + " of " + baseline.calls() + " calls failed, such as with: "
                    + lastErrorOf(baseline));
            return;
        }
        progress.accept("measuring the baseline for " + HumanDuration.format(plan.baseline()));
        crashes.reset();
        observeFor(plan.baseline());
        baseline = endPeriod().summary();
        baselineProblems.addAll(plan.thresholds().exceededBy(baseline, false));
        crashes.check(List.of()).forEach(crashed -> baselineProblems.add(CrashDetector.describe(crashed)));
    }

    /** Waits for the recovery, and collects what happened until then. */
    private FaultEvidence awaitEvidence(InjectedFault ended) throws InterruptedException {
        long deadlineNanos =
                clock.monotonicNanos() + plan.thresholds().recovery().toNanos();
        boolean inTime =
                await(() -> census.areLeasesSettled() && census.shortfalls().isEmpty() && callsSucceed());
        boolean callsRecovered;
        if (inTime) {
            callsRecovered = ended.containers().isEmpty() || awaitCallsToReturnedInstance(deadlineNanos);
        } else {
            // A lease that is longer than the recovery time still looks healthy, even if its renewals have stopped.
            progress.accept("  waiting until every lease has been renewed or has expired");
            PollingDeadline.of(clock, MAX_LEASE_WAIT, POLL_INTERVAL).await(census::areLeasesSettled);
            callsRecovered = callsSucceed();
        }
        List<String> shortfalls = inTime ? List.of() : census.shortfalls();
        ProbePeriod calls = endPeriod();
        List<ComposeContainer> crashed = crashes.check(idsOf(ended.interrupted()));
        recovered = shortfalls.isEmpty() && callsRecovered && crashed.stream().allMatch(ComposeContainer::isRunning);
        return new FaultEvidence(
                ended.kind(),
                ended.meanwhile(),
                containers.runWholeService(ended.interrupted()),
                Objects.requireNonNullElse(eventMillis, faultStartMillis),
                leftDiscoveryAt(ended),
                revertMillis,
                Stream.concat(failedStarts.stream(), crashed.stream().map(container -> exitOf(container, "")))
                        .toList(),
                shortfalls,
                callsRecovered,
                plan.probe() == null ? 0 : plan.probe().timeout().toMillis(),
                calls);
    }

    /**
     * Waits for a period without a failed call, because the successes before an instance returned say nothing about the calls to it.
     * Returns false if a period that starts after the deadline still has one.
     */
    private boolean awaitCallsToReturnedInstance(long deadlineNanos) throws InterruptedException {
        Duration first = Collections.max(List.of(STABLE, timeToCallEachReplica()));
        // The later periods are longer, so that repeating them does not produce a success by chance.
        for (Duration period = first; ; period = first.multipliedBy(2)) {
            boolean isLast = clock.monotonicNanos() - deadlineNanos >= 0;
            long fromMillis = time.unixMillis();
            clock.sleep(period);
            if (probe == null || !probe.hasFailedSince(fromMillis)) {
                return true;
            }
            if (isLast) {
                return false;
            }
            progress.accept("  waiting: calls fail although the instance has returned");
        }
    }

    /** Returns when the last instance that a fault hit left discovery, or null if one stayed. */
    private @Nullable Long leftDiscoveryAt(InjectedFault ended) {
        if (!ended.kind().hitsApplication() || ended.interrupted().isEmpty()) {
            return null;
        }
        List<String> names =
                ended.containers().stream().map(ComposeContainer::name).toList();
        List<Long> times = timeline.absencesSince(faultStartMillis).stream()
                .filter(absence -> absence.container().isEmpty() || names.contains(absence.container()))
                .map(ChaosTimeline.Absence::leftMillis)
                .filter(left -> left < revertMillis)
                .toList();
        return times.isEmpty()
                        || times.size()
                                < containers.instancesOf(ended.containers()).size()
                ? null
                : Collections.max(times);
    }

    private FaultEvidence.Exit exitOf(ComposeContainer container, String when) {
        return new FaultEvidence.Exit(
                CrashDetector.describe(container) + when,
                timeline.changes().stream()
                        .anyMatch(change -> change.container().equals(container.name())),
                idsOf(Objects.requireNonNull(fault).containers()).contains(container.id()));
    }

    private static List<String> idsOf(List<ComposeContainer> containers) {
        return containers.stream().map(ComposeContainer::id).toList();
    }

    /** Waits until a condition is true. Returns false if the time for a recovery passes first. */
    private boolean await(BooleanSupplier condition) {
        return PollingDeadline.of(clock, plan.thresholds().recovery(), POLL_INTERVAL)
                .await(condition, PROGRESS_INTERVAL, () -> progress.accept("  waiting: " + describeWait()));
    }

    private String describeWait() {
        ProbeSummary calls = probe == null ? ProbeSummary.NONE : probe.soFar();
        if (!callsSucceed() && calls.failed() > 0) {
            return calls.describe() + ": " + lastErrorOf(calls);
        }
        return census.shortfalls().stream().findFirst().orElse("not every lease has been renewed");
    }

    private static @Nullable String lastErrorOf(ProbeSummary calls) {
        return calls.failures().get(calls.failures().size() - 1).error();
    }

    private boolean callsSucceed() {
        return probe == null || probe.hasSucceededFor(STABLE);
    }

    private ProbePeriod endPeriod() throws InterruptedException {
        return probe == null ? ProbePeriod.NONE : probe.endPeriod();
    }
}
