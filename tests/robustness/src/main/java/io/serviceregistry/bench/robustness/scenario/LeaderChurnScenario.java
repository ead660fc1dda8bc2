package io.serviceregistry.bench.robustness.scenario;

import io.serviceregistry.bench.load.DaemonThreadFactories;
import io.serviceregistry.bench.robustness.harness.FaultScenario;
import io.serviceregistry.bench.robustness.harness.FaultSchedule;
import io.serviceregistry.bench.robustness.harness.FaultTestSettings;
import io.serviceregistry.bench.robustness.workload.UnrenewedInstanceWorkload;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.TransferLeadershipRequest;
import io.serviceregistry.testkit.Polling;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The {@code churn} scenario: changes the leader every three seconds by a kill, a pause or a leadership transfer. Abandoned instances must
 * still be removed in time, and renewed leases must not expire.
 */
public final class LeaderChurnScenario extends FaultScenario {
    private static final Duration INTERVAL = Duration.ofSeconds(3);
    private static final Duration PAUSE = Duration.ofMillis(1_600); // exceeds the maximum election timeout
    private static final Duration DOWNTIME = Duration.ofMillis(300);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(4);
    private static final long ABANDON_INTERVAL_MILLIS = 500;

    private final Duration duration;
    private final Map<String, Integer> changes = new LinkedHashMap<>();

    public LeaderChurnScenario(FaultTestSettings plan, Duration duration) {
        super(plan, FaultSchedule.none());
        this.duration = duration;
    }

    @Override
    protected void injectFaults(FaultSchedule none) {
        ScheduledExecutorService timer = DaemonThreadFactories.timer("abandoned");
        onClose(timer::shutdownNow);
        try (var abandoned = new UnrenewedInstanceWorkload(cluster.cluster(), timer, random.split())) {
            boolean serves = load().awaitProgress();
            var adding = timer.scheduleAtFixedRate(abandoned::add, 0, ABANDON_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
            if (serves) {
                churn();
            }
            adding.cancel(false);
            checkFinalState();
            if (!Polling.until(abandoned::allRemoved)) {
                report.violated("EventualExpiry", "abandoned instances remain on a healthy cluster");
            }
            report.countEach("leader changed by ", changes);
            abandoned.addTo(report);
        }
    }

    private void churn() {
        long endNanos = System.nanoTime() + duration.toNanos();
        while (endNanos - System.nanoTime() > 0) {
            long nextNanos = System.nanoTime() + INTERVAL.toNanos();
            int before = cluster.poller().termsWithLeader();
            Optional<String> leader = cluster.poller().leader();
            if (leader.isPresent()) {
                String how = change(leader.get());
                changes.merge(how, 1, Integer::sum);
                progress(how + " of " + leader.get() + " (" + before + " terms so far)");
            }
            Polling.sleepUntil(nextNanos);
        }
    }

    /**
     * Forces a leader change, and returns the method used. Kills or pauses the leader only if all nodes are healthy, so that a quorum
     * remains.
     */
    private String change(String leader) {
        boolean healthy = cluster.poller().healthProblem(0).isEmpty();
        int choice = random.nextInt(3);
        if (choice == 0 && healthy) {
            cluster.kill(List.of(leader));
            Polling.sleep(DOWNTIME);
            cluster.restart(leader);
            return "kill";
        }
        if (choice == 1 && healthy) {
            cluster.markFaulty(leader);
            cluster.process(leader).pause();
            Polling.sleep(PAUSE);
            cluster.process(leader).resume();
            return "pause";
        }
        var request = TransferLeadershipRequest.getDefaultInstance();
        var unused = cluster.calls(leader).call(AdminServiceGrpc.getTransferLeadershipMethod(), request, CALL_TIMEOUT);
        return "transfer";
    }
}
