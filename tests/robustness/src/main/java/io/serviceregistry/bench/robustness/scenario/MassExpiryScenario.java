package io.serviceregistry.bench.robustness.scenario;

import io.serviceregistry.bench.cluster.AutoRenewedInstances;
import io.serviceregistry.bench.robustness.checker.RobustnessReport;
import io.serviceregistry.bench.robustness.harness.AbandonedLeaseWorkload;
import io.serviceregistry.bench.robustness.harness.FaultTestSettings;
import io.serviceregistry.bench.robustness.harness.MonitoredCluster;
import io.serviceregistry.bench.robustness.harness.RobustnessScenario;
import io.serviceregistry.bench.robustness.workload.MassExpiryWorkload;
import io.serviceregistry.bench.robustness.workload.RenewalLatencyProbe;
import io.serviceregistry.bench.robustness.workload.SingleNodeClient;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.testkit.Polling;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/**
 * The {@code lapse} scenario: the leases of many services expire at once, first without self-preservation and then with it. Without it, the
 * instances must be removed within two seconds after their removal delay. With it, they must be served and marked as preserved for the
 * maximum period, counted from their expiry, and be removed soon afterwards. Other leases are renewed throughout, and must not expire.
 */
public final class MassExpiryScenario extends RobustnessScenario {
    private static final int LIVE_LEASES = 1_000;

    /** The instances that stay registered, including that of the renewal probe. */
    private static final long LIVE_INSTANCES = LIVE_LEASES + 1L + AbandonedLeaseWorkload.INSTANCES;

    /**
     * The base TTL. With the increment per thousand leases, it is long enough to register all leases on two busy cores before any expires.
     */
    private static final Duration BASE_TTL = Duration.ofSeconds(10);

    private static final Duration TTL_PER_THOUSAND = Duration.ofMillis(800);

    /** The maximum number of leases that expire in a warm-up round, which lets the nodes JIT-compile the expiry path. */
    private static final int MAX_WARM_UP_LEASES = 20_000;

    private static final Duration WARM_UP_TTL = Duration.ofSeconds(5);
    private static final Duration PRESERVATION = Duration.ofSeconds(10);
    private static final long SLACK_MILLIS = 2_000;
    private static final long RELEASE_DELAY_MILLIS = 2_000; // the leader checks the period once per second
    private static final long POLL_NANOS = Duration.ofMillis(100).toNanos();

    private final int leases;
    private final Duration preservation;
    private final long retentionMillis;
    private final long slackMillis;
    private final String name;
    private final MonitoredCluster cluster;
    private int preservedResponses;

    private MassExpiryScenario(FaultTestSettings plan, int leases, Duration preservation) {
        super(plan);
        this.leases = leases;
        this.preservation = preservation;
        this.retentionMillis =
                preservation.isZero() ? MassExpiryWorkload.REMOVE_AFTER.toMillis() : preservation.toMillis();
        // With self-preservation, both the expiry and the later removal may be late.
        this.slackMillis = preservation.isZero() ? SLACK_MILLIS : 2 * SLACK_MILLIS + RELEASE_DELAY_MILLIS;
        this.name = preservation.isZero() ? "without self-preservation" : "with self-preservation";
        this.cluster = new MonitoredCluster(plan);
    }

    /**
     * Runs the scenario without and with self-preservation.
     *
     * @param leases the number of leases that expire, ten per service
     */
    public static RobustnessReport runBoth(FaultTestSettings plan, int leases) {
        FaultTestSettings without = plan.inSubdirectory("ungoverned").plusSettings("storm:\n  percent: 100\n");
        FaultTestSettings with =
                plan.inSubdirectory("governed").plusSettings("storm:\n  max-hold: " + PRESERVATION.toSeconds() + "s\n");
        RobustnessReport both = new RobustnessReport();
        for (MassExpiryScenario each : List.of(
                new MassExpiryScenario(without, leases, Duration.ZERO),
                new MassExpiryScenario(with, leases, PRESERVATION))) {
            both.append(each.name + ": ", each.run());
        }
        return both;
    }

    @Override
    protected void execute() {
        start(cluster);
        List<String> addresses = cluster.addresses();
        try (AutoRenewedInstances live = new AutoRenewedInstances("living", 10, cluster.cluster());
                var client = RegistryClient.builder().addresses(addresses).build();
                RenewalLatencyProbe probe = new RenewalLatencyProbe(cluster.calls(), client)) {
            live.register(LIVE_LEASES, List.of(Duration.ofSeconds(15)));
            live.watch();
            progress(name + ": warming up");
            warmUp(addresses);
            progress(name + ": registering " + leases + " leases");
            Duration ttl = BASE_TTL.plus(TTL_PER_THOUSAND.multipliedBy(leases / 1_000));
            MassExpiryWorkload expiring = new MassExpiryWorkload(leases, ttl, addresses, plan.seed());
            expiring.renewForTheLastTime(cluster.calls().get(0));
            progress(name + ": " + expiring.count() + " leases will expire within "
                    + (expiring.lastExpiryMillis() - expiring.firstExpiryMillis()) + " ms of registry time");
            Polling.await(
                    "registry time to advance",
                    () -> registryTimeMillis() >= expiring.firstExpiryMillis() - SLACK_MILLIS);
            probe.resetStatistics();
            awaitRemoval(expiring);
            probe.close();
            var violations = live.violations();
            report.addAll(violations);
            report.count("renewals of live leases meanwhile", probe.summary());
            report.count("expiries of " + LIVE_LEASES + " live leases", violations.size());
        }
        cluster.runFinalChecks(report);
        report.addAll(cluster.digests().violations());
    }

    private void warmUp(List<String> addresses) {
        var unused = new MassExpiryWorkload(Math.min(leases, MAX_WARM_UP_LEASES), WARM_UP_TTL, addresses, plan.seed());
        Polling.await("the removal of the expired warm-up instances", this::onlyLiveRemain);
    }

    /** Returns true if every node has removed all instances except for those that are still renewed. */
    private boolean onlyLiveRemain() {
        LongStream instances = statusValues(StatusResponse::getInstances);
        return instances.filter(count -> count <= LIVE_INSTANCES).count() == plan.nodes();
    }

    private void awaitRemoval(MassExpiryWorkload expiring) {
        long boundMillis = expiring.lastExpiryMillis() + retentionMillis;
        boolean[] firstGone = {false};
        boolean gone = Polling.until(() -> {
            long least = statusValues(StatusResponse::getInstances).min().orElse(Long.MAX_VALUE);
            long timeMillis = registryTimeMillis();
            if (!firstGone[0] && least < expiring.count() + LIVE_INSTANCES) {
                firstGone[0] = true;
                long afterMillis = timeMillis - expiring.firstExpiryMillis() - retentionMillis;
                report.count("first removed after TTL and " + retentionName(), afterMillis + " ms");
                if (afterMillis < 0) {
                    report.violated("NoEarlyExpiry", "instances were removed before they were due");
                }
            }
            if (!preservation.isZero() && !firstGone[0] && timeMillis > expiring.lastExpiryMillis() + SLACK_MILLIS) {
                checkPreserved(expiring);
            }
            LockSupport.parkNanos(POLL_NANOS);
            return onlyLiveRemain();
        });
        long lateMillis = registryTimeMillis() - boundMillis;
        report.count("all removed from all nodes after TTL and " + retentionName(), lateMillis + " ms");
        report.count("responses checked during self-preservation", preservedResponses);
        if (!gone || lateMillis > slackMillis) {
            report.violated(
                    "EventualExpiry",
                    "the removal of expired instances is late by " + lateMillis + " ms; bound: " + slackMillis + " ms");
        }
    }

    private String retentionName() {
        return preservation.isZero() ? "removal delay" : "self-preservation";
    }

    /**
     * Checks that a random node serves the expired instances of a service as preserved. Ignores a response from after the earliest possible
     * end of self-preservation, when instances may already be removed.
     */
    private void checkPreserved(MassExpiryWorkload expiring) {
        SingleNodeClient node = any(cluster.calls());
        DiscoverResponse response = expiring.discoverRandomService(node, random);
        boolean stillHeld =
                response.getHeader().getRegistryTimeMillis() < expiring.firstExpiryMillis() + preservation.toMillis();
        if (stillHeld) {
            preservedResponses++;
            if (!MassExpiryWorkload.isFullyPreserved(response)) {
                report.violated("StormGovernor", node.node() + " does not return the preserved instances: " + response);
            }
        }
    }

    private long registryTimeMillis() {
        return statusValues(status -> status.getHeader().getRegistryTimeMillis())
                .max()
                .orElse(0);
    }

    /** Returns one value from the latest status of each node that is responding. */
    private LongStream statusValues(ToLongFunction<StatusResponse> figure) {
        return cluster.calls().stream()
                .flatMap(node -> cluster.poller().status(node.node()).stream())
                .mapToLong(figure);
    }
}
