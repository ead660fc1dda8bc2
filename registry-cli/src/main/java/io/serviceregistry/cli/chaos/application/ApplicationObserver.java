package io.serviceregistry.cli.chaos.application;

import io.serviceregistry.cli.chaos.probe.ProbeLoop;
import io.serviceregistry.cli.chaos.probe.ProbeSummary;
import io.serviceregistry.cli.compose.ComposeContainer;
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
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Pattern;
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

    /** Matches the services of the generated load, including those that a killed run has left. */
    private static final Pattern WORKLOAD = Pattern.compile("chaos--?[0-9]+(-abandoned)?");

    private final ApplicationPlan plan;
    private final ApplicationContainers containers;
    private final RegistryClient client;
    private final CliClock clock;
    private final RunClock time;
    private final @Nullable ProbeLoop probe;
    private final InstanceCensus census;
    private final ChaosTimeline timeline = new ChaosTimeline();
    private final List<FaultOutcome> outcomes = new ArrayList<>();
    private final List<String> baselineProblems = new ArrayList<>();
    private volatile List<Instance> instances = List.of();
    private volatile Consumer<String> progress = line -> {};
    private ProbeSummary baseline = ProbeSummary.NONE;
    private boolean recovered = true;
    private List<String> failedStarts = List.of();
    private long startMillis;
    private @Nullable ApplicationReport report;
    private @Nullable InjectedFault fault;
    private long faultStartMillis;
    private @Nullable Long eventMillis;
    private long revertedMillis;

    /** Creates an observer. Its watch ends when the caller closes the client. */
    public ApplicationObserver(
            ApplicationPlan plan, ApplicationContainers containers, RegistryClient client, CliClock clock) {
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

    /** Starts to observe, waits until the application works, and measures the baseline. */
    public void start(Consumer<String> progress) throws InterruptedException {
        if (!plan.observed()) {
            return;
        }
        this.progress = progress;
        startMillis = time.unixMillis();
        watchInstances();
        if (plan.isJudged()) {
            measureBaseline();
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

    public void leaderSeen(String node) {
        timeline.leaderSeen(node, time.unixMillis());
    }

    public void faultStarts(InjectedFault fault) {
        this.fault = fault;
        faultStartMillis = time.unixMillis();
        eventMillis = null;
        failedStarts = List.of();
        census.doubtLeases();
    }

    public void outageEventStarts() {
        eventMillis = time.unixMillis();
    }

    /** Records the containers that did not survive their start during an outage, before the end of the fault starts them again. */
    public void checkStarted() {
        failedStarts = containers.describeStopped();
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
        boolean judged = plan.isJudged() && registryIsClean;
        List<FaultOutcome.Finding> findings = new ArrayList<>();
        if (judged) {
            findings.addAll(awaitRecovery(ended));
            containers
                    .describeStopped()
                    .forEach(exit -> findings.add(new FaultOutcome.Finding(exit, ChaosRemedy.REGISTER_AGAIN)));
            recovered = findings.isEmpty();
            failedStarts.forEach(exit -> findings.add(new FaultOutcome.Finding(
                    exit + " after it started without the registry", ChaosRemedy.CACHE_INSTANCES)));
        }
        ProbeSummary calls = endPeriod();
        ApplicationVerdict verdict = ApplicationVerdict.NOT_JUDGED;
        if (judged) {
            plan.thresholds()
                    .exceededBy(calls, ended.isCrash())
                    .forEach(observed -> findings.add(new FaultOutcome.Finding(observed, remedyFor(ended, calls))));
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
        if (report == null && plan.observed()) {
            report = new ApplicationReport(
                    plan,
                    startMillis,
                    time.unixMillis(),
                    baseline,
                    baselineProblems,
                    outcomes,
                    timeline.leaders(),
                    timeline.changes(),
                    probe == null ? List.of() : probe.seconds());
        }
    }

    /** Ends the observation and returns its result, or empty if the plan asks for none. */
    public Optional<ApplicationReport> findReport() {
        finish();
        return Optional.ofNullable(report);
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
                .forEach(change ->
                        progress.accept("  " + ChaosTimeline.nameOf(change.key()) + " is " + change.status()));
        instances = own;
    }

    private void measureBaseline() throws InterruptedException {
        progress.accept("waiting until the application works");
        if (probe != null) {
            probe.start();
        }
        census.doubtLeases();
        boolean works = await(() -> census.areLeasesSettled() && callsSucceed()) || callsSucceed();
        baseline = endPeriod();
        if (!works && baseline.failed() > 0) {
            baselineProblems.add(baseline.failed() + " of " + baseline.calls() + " calls failed, such as with: "
                    + baseline.failures().get(baseline.failures().size() - 1).error());
            return;
        }
        progress.accept("measuring the baseline for " + HumanDuration.format(plan.baseline()));
        observeFor(plan.baseline());
        baseline = endPeriod();
        baselineProblems.addAll(plan.thresholds().exceededBy(baseline, false));
    }

    private List<FaultOutcome.Finding> awaitRecovery(InjectedFault ended) throws InterruptedException {
        if (await(() -> census.areLeasesSettled() && census.shortfalls().isEmpty() && callsSucceed())) {
            if (!ended.containers().isEmpty()) {
                clock.sleep(STABLE); // the first calls to a returned instance belong to this fault
            }
            return List.of();
        }
        // A lease that is longer than the recovery time still looks healthy, even if its renewals have stopped.
        PollingDeadline.of(clock, MAX_LEASE_WAIT, POLL_INTERVAL).await(census::areLeasesSettled);
        String when = " at the end of --max-recovery "
                + HumanDuration.format(plan.thresholds().recovery());
        List<FaultOutcome.Finding> findings = new ArrayList<>();
        census.shortfalls()
                .forEach(shortfall ->
                        findings.add(new FaultOutcome.Finding(shortfall + when, ChaosRemedy.REGISTER_AGAIN)));
        if (!callsSucceed()) {
            findings.add(new FaultOutcome.Finding("calls still failed" + when, remedyFor(ended, ProbeSummary.NONE)));
        }
        return findings;
    }

    /** Blames an instance's death during an outage only if no call had failed before it. */
    private ChaosRemedy remedyFor(InjectedFault ended, ProbeSummary calls) {
        boolean wholeService = containers.runWholeService(ended.containers());
        if (ended.isCrash()
                && !wholeService
                && eventMillis != null
                && calls.failed() > 0
                && calls.failures().get(0).endMillis() >= eventMillis) {
            return ChaosRemedy.EJECT;
        }
        return ChaosRemedy.forCalls(ended, wholeService);
    }

    /** Waits until a condition is true. Returns false if the time for a recovery passes first. */
    private boolean await(BooleanSupplier condition) {
        PollingDeadline deadline = PollingDeadline.of(clock, plan.thresholds().recovery(), POLL_INTERVAL);
        Duration nextProgress = PROGRESS_INTERVAL.multipliedBy(2);
        while (!condition.getAsBoolean()) {
            if (!deadline.pause()) {
                return false;
            }
            if (deadline.elapsed().compareTo(nextProgress) >= 0) {
                nextProgress = deadline.elapsed().plus(PROGRESS_INTERVAL);
                progress.accept("  waiting: " + describeWait());
            }
        }
        return true;
    }

    private String describeWait() {
        ProbeSummary calls = probe == null ? ProbeSummary.NONE : probe.soFar();
        if (!callsSucceed() && calls.failed() > 0) {
            return calls.describe() + ": " + calls.failures().get(0).error();
        }
        return census.shortfalls().stream().findFirst().orElse("not every lease has been renewed");
    }

    private boolean callsSucceed() {
        return probe == null || probe.hasSucceededFor(STABLE);
    }

    private ProbeSummary endPeriod() throws InterruptedException {
        return probe == null ? ProbeSummary.NONE : probe.endPeriod();
    }
}
