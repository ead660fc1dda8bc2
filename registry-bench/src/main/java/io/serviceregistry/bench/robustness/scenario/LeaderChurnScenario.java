package io.serviceregistry.bench.robustness.scenario;

import io.serviceregistry.bench.cluster.Violation;
import io.serviceregistry.bench.robustness.harness.ClusterUnderLoad;
import io.serviceregistry.bench.robustness.harness.FaultSchedule;
import io.serviceregistry.bench.robustness.harness.FinalStateCheck;
import io.serviceregistry.bench.robustness.harness.RobustnessPlan;
import io.serviceregistry.bench.robustness.harness.RobustnessReport;
import io.serviceregistry.bench.robustness.harness.ScenarioHarness;
import io.serviceregistry.bench.robustness.workload.AbandonedInstances;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.TransferLeadershipRequest;
import io.serviceregistry.testkit.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The {@code churn} scenario: changes the leader every three seconds by a kill, a pause or a leadership transfer. Abandoned instances must
 * still be removed in time, and renewed leases must not expire.
 */
public final class LeaderChurnScenario {
    private static final Duration INTERVAL = Duration.ofSeconds(3);
    private static final Duration PAUSE = Duration.ofMillis(1_600); // exceeds the maximum election timeout
    private static final Duration DOWNTIME = Duration.ofMillis(300);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(4);
    private static final long ABANDON_INTERVAL_MILLIS = 500;

    private final RobustnessPlan plan;
    private final Duration duration;
    private final Consumer<String> progress;
    private final Random random;
    private final Map<String, Integer> changes = new LinkedHashMap<>();

    private LeaderChurnScenario(RobustnessPlan plan, Duration duration, Consumer<String> progress) {
        this.plan = plan;
        this.duration = duration;
        this.progress = progress;
        this.random = new Random(plan.seed());
    }

    /** Runs the scenario for the given time, like {@link FaultScheduleRunner#run}. Ignores the fault counts of the plan. */
    public static RobustnessReport run(RobustnessPlan plan, Duration duration, Consumer<String> progress) {
        LeaderChurnScenario churn = new LeaderChurnScenario(plan, duration, progress);
        return ScenarioHarness.runUnderLoad(
                plan, FaultSchedule.none(), progress, (none, cluster) -> churn.runOn(cluster));
    }

    private RobustnessReport runOn(ClusterUnderLoad cluster) {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try (AbandonedInstances abandoned = new AbandonedInstances(cluster.cluster(), timer, new Random(plan.seed()))) {
            boolean serves = cluster.workload().recorded().awaitProgress();
            var adding = timer.scheduleAtFixedRate(abandoned::add, 0, ABANDON_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
            if (serves) {
                churn(cluster);
            }
            adding.cancel(false);
            List<Violation> violations = new ArrayList<>(FinalStateCheck.of(cluster));
            if (!Polling.until(abandoned::allRemoved)) {
                violations.add(new Violation("EventualExpiry", "abandoned instances remain on a healthy cluster"));
            }
            violations.addAll(abandoned.violations());
            return new RobustnessReport(violations, List.of(), counts(cluster, abandoned));
        } finally {
            timer.shutdownNow();
        }
    }

    private void churn(ClusterUnderLoad cluster) {
        long endNanos = System.nanoTime() + duration.toNanos();
        while (endNanos - System.nanoTime() > 0) {
            long nextNanos = System.nanoTime() + INTERVAL.toNanos();
            int before = cluster.poller().termsWithLeader();
            Optional<String> leader = cluster.poller().leader();
            if (leader.isPresent()) {
                String how = change(leader.get(), cluster);
                changes.merge(how, 1, Integer::sum);
                progress.accept(how + " of " + leader.get() + " (" + before + " terms so far)");
            }
            cluster.sleep(Duration.ofNanos(Math.max(0, nextNanos - System.nanoTime())));
        }
    }

    /**
     * Forces a leader change, and returns the method used. Kills or pauses the leader only if all nodes are healthy, so that a quorum
     * remains.
     */
    private String change(String leader, ClusterUnderLoad cluster) {
        boolean healthy = cluster.poller().healthProblem(0).isEmpty();
        int choice = random.nextInt(3);
        if (choice == 0 && healthy) {
            cluster.kill(List.of(leader));
            cluster.sleep(DOWNTIME);
            cluster.restart(leader);
            return "kill";
        }
        if (choice == 1 && healthy) {
            cluster.markFaulty(leader);
            cluster.process(leader).pause();
            cluster.sleep(PAUSE);
            cluster.process(leader).resume();
            return "pause";
        }
        var unused = cluster.calls(leader)
                .call(
                        AdminServiceGrpc.getTransferLeadershipMethod(),
                        TransferLeadershipRequest.getDefaultInstance(),
                        CALL_TIMEOUT);
        return "transfer";
    }

    private Map<String, String> counts(ClusterUnderLoad cluster, AbandonedInstances abandoned) {
        Map<String, String> counts = new LinkedHashMap<>();
        changes.forEach((how, times) -> counts.put("leader changed by " + how, Integer.toString(times)));
        counts.put("abandoned instances", Integer.toString(abandoned.size()));
        counts.put("  lifetime / (2 TTL + removal), registry time", distribution(abandoned.registryTimeRatios()));
        double[] wall = abandoned.wallTimeRatios();
        counts.put("  the same in wall time", distribution(wall));
        counts.put(
                "  beyond 2 TTL + removal in wall time",
                Arrays.stream(wall).filter(share -> share > 1).count() + " of " + wall.length);
        return RobustnessReport.withWorkloadCounts(counts, cluster);
    }

    private static String distribution(double[] ascending) {
        return ascending.length == 0
                ? "none"
                : "p50 %.2f, p90 %.2f, max %.2f"
                        .formatted(
                                ascending[ascending.length / 2],
                                ascending[ascending.length * 9 / 10],
                                ascending[ascending.length - 1]);
    }
}
