package io.serviceregistry.bench.fault;

import io.serviceregistry.bench.check.Violation;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.StatusResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/**
 * The {@code lapse} scenario: the leases of many services expire at once, first without self-preservation and then with it. Without it, the
 * instances must be removed within two seconds after their removal delay. With it, they must be served and marked as preserved for the
 * maximum period, counted from their expiry, and be removed soon afterwards. Other leases are renewed throughout, and must not expire.
 */
public final class LapseRun {
    private static final int LIVING = 1_000;
    private static final long ALONE = LIVING + 1; // plus the instance of the renewal probe

    /**
     * The base TTL. With the increment per thousand leases, it is long enough to register all leases on two busy cores before any expires.
     */
    private static final Duration SHORTEST_TTL = Duration.ofSeconds(10);

    private static final Duration TTL_OF_A_THOUSAND = Duration.ofMillis(800);

    /** The maximum number of leases that expire in a warm-up round, which lets the nodes JIT-compile the expiry path. */
    private static final int MOST_TO_WARM_UP = 20_000;

    private static final Duration WARM_UP_TTL = Duration.ofSeconds(5);
    private static final Duration HOLD = Duration.ofSeconds(10);
    private static final long SLACK_MILLIS = 2_000;
    private static final long HOLD_ENDED_MILLIS = 2_000; // the leader checks the period once per second
    private static final long LOOK_NANOS = Duration.ofMillis(100).toNanos();

    private final FaultPlan plan;
    private final int leases;
    private final Duration hold;
    private final long stayMillis;
    private final long slackMillis;
    private final String name;
    private final WatchedCluster cluster;
    private final Consumer<String> progress;
    private final SplittableRandom random;
    private final List<Violation> violations = new ArrayList<>();
    private final Map<String, String> counts = new LinkedHashMap<>();
    private int heldAnswers;

    private LapseRun(FaultPlan plan, String name, int leases, Duration hold, Consumer<String> progress) {
        this.plan = plan;
        this.leases = leases;
        this.hold = hold;
        this.stayMillis = hold.isZero() ? DyingLeases.REMOVE_AFTER.toMillis() : hold.toMillis();
        // With self-preservation, both the expiry and the later removal may be late.
        this.slackMillis = hold.isZero() ? SLACK_MILLIS : 2 * SLACK_MILLIS + HOLD_ENDED_MILLIS;
        this.name = name;
        this.cluster = new WatchedCluster(plan);
        this.progress = progress;
        this.random = new SplittableRandom(plan.seed());
    }

    /**
     * Runs the scenario without and with self-preservation, like {@link FaultRun#run}. Ignores the fault counts of the plan.
     *
     * @param leases the number of leases that expire, ten per service
     */
    public static Report run(FaultPlan plan, int leases, Consumer<String> progress) {
        List<Violation> violations = new ArrayList<>();
        Map<String, String> counts = new LinkedHashMap<>();
        for (LapseRun run : List.of(
                new LapseRun(
                        plan.in("ungoverned").withSettings("storm:\n  percent: 100\n"),
                        "without self-preservation",
                        leases,
                        Duration.ZERO,
                        progress),
                new LapseRun(
                        plan.in("governed").withSettings("storm:\n  max-hold: " + HOLD.toSeconds() + "s\n"),
                        "with self-preservation",
                        leases,
                        HOLD,
                        progress))) {
            Report report = Stage.clearingUp(run.plan, run.cluster::close, run::report);
            violations.addAll(report.violations());
            report.counts().forEach((what, value) -> counts.put(run.name + ": " + what, value));
        }
        return new Report(violations, List.of(), counts);
    }

    private Report report() {
        progress.accept(name + ": starting " + plan.nodes() + " nodes");
        cluster.start();
        List<String> addresses = cluster.addresses();
        try (KeptInstances living = new KeptInstances("living", 10, cluster.cluster());
                RegistryClient client =
                        RegistryClient.builder().addresses(addresses).build();
                RenewalProbe probe = new RenewalProbe(cluster.calls(), client)) {
            living.register(LIVING, List.of(Duration.ofSeconds(15)));
            living.watch();
            progress.accept(name + ": warming up");
            warmUp(addresses);
            progress.accept(name + ": registering " + leases + " leases");
            Duration ttl = SHORTEST_TTL.plus(TTL_OF_A_THOUSAND.multipliedBy(leases / 1_000));
            DyingLeases dying = new DyingLeases(leases, ttl, addresses, plan.seed());
            dying.renewForTheLastTime(cluster.calls().get(0));
            progress.accept(name + ": " + dying.count() + " leases will expire within "
                    + (dying.lastDeadMillis() - dying.firstDeadMillis()) + " ms of registry time");
            awaitTime(dying.firstDeadMillis() - SLACK_MILLIS);
            probe.beginToMeasure();
            watchThemGo(dying);
            probe.close();
            violations.addAll(living.violations());
            counts.put("renewals of live leases meanwhile", probe.took() + "; others: " + probe.others());
            counts.put(
                    "expiries of " + LIVING + " live leases",
                    Integer.toString(living.violations().size()));
        }
        violations.addAll(cluster.digests().violations());
        return new Report(violations, List.of(), counts);
    }

    private void warmUp(List<String> addresses) {
        DyingLeases unused = new DyingLeases(Math.min(leases, MOST_TO_WARM_UP), WARM_UP_TTL, addresses, plan.seed());
        if (!Waiting.until(this::areAlone)) {
            throw new IllegalStateException("the expired warm-up instances were not removed");
        }
    }

    /** Returns true if every node has removed all instances except for those that are still renewed. */
    private boolean areAlone() {
        return known(StatusResponse::getInstances)
                        .filter(count -> count <= ALONE)
                        .count()
                == plan.nodes();
    }

    private void watchThemGo(DyingLeases dying) {
        long boundMillis = dying.lastDeadMillis() + stayMillis;
        boolean[] firstGone = {false};
        boolean gone = Waiting.until(() -> {
            long least = known(StatusResponse::getInstances).min().orElse(Long.MAX_VALUE);
            long timeMillis = registryTimeMillis();
            if (!firstGone[0] && least < dying.count() + ALONE) {
                firstGone[0] = true;
                counts.put(
                        "first removed after TTL and " + stays(),
                        (timeMillis - dying.firstDeadMillis() - stayMillis) + " ms");
                if (timeMillis < dying.firstDeadMillis() + stayMillis) {
                    violations.add(new Violation("NoEarlyExpiry", "instances were removed before they were due"));
                }
            }
            if (!hold.isZero() && !firstGone[0] && timeMillis > dying.lastDeadMillis() + SLACK_MILLIS) {
                lookAtHeld(dying);
            }
            LockSupport.parkNanos(LOOK_NANOS);
            return areAlone();
        });
        long lateMillis = registryTimeMillis() - boundMillis;
        counts.put("all removed from all nodes after TTL and " + stays(), lateMillis + " ms");
        counts.put("responses checked during self-preservation", Integer.toString(heldAnswers));
        if (!gone || lateMillis > slackMillis) {
            violations.add(new Violation(
                    "EventualExpiry",
                    "the removal of expired instances is late by " + lateMillis + " ms; bound: " + slackMillis
                            + " ms"));
        }
    }

    private String stays() {
        return hold.isZero() ? "removal delay" : "self-preservation";
    }

    /**
     * Checks that a random node serves the expired instances of a service as preserved. Ignores a response from after the earliest possible
     * end of self-preservation, when instances may already be removed.
     */
    private void lookAtHeld(DyingLeases dying) {
        NodeCalls node = cluster.calls().get(random.nextInt(plan.nodes()));
        DiscoverResponse answer = dying.healthyOfOne(node, random);
        boolean stillHeld = answer.getHeader().getRegistryTimeMillis() < dying.firstDeadMillis() + hold.toMillis();
        if (stillHeld) {
            heldAnswers++;
            if (!DyingLeases.isHeldAndLabelled(answer)) {
                violations.add(new Violation(
                        "StormGovernor", node.node() + " does not return the preserved instances: " + answer));
            }
        }
    }

    private void awaitTime(long registryTimeMillis) {
        if (!Waiting.until(() -> registryTimeMillis() >= registryTimeMillis)) {
            throw new IllegalStateException("registry time does not advance");
        }
    }

    private long registryTimeMillis() {
        return known(status -> status.getHeader().getRegistryTimeMillis()).max().orElse(0);
    }

    /** Returns one value from the latest status of each node that is responding. */
    private LongStream known(ToLongFunction<StatusResponse> figure) {
        return cluster.calls().stream()
                .flatMap(node -> cluster.watch().status(node.node()).stream())
                .mapToLong(figure);
    }
}
