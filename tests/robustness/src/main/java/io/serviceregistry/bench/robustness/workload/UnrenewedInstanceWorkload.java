package io.serviceregistry.bench.robustness.workload;

import io.serviceregistry.bench.cluster.GuaranteeViolation;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.robustness.checker.RobustnessReport;
import io.serviceregistry.client.GrantedLease;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegisterCondition;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceInstances;
import io.serviceregistry.client.ServiceQuery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Registers instances that are never renewed, and measures how long they stay in the registry. Each is the only instance of its service, so
 * self-preservation does not retain it.
 *
 * <p>The guarantee is in registry time, which stops while there is no leader: despite leader changes, an instance is removed within two
 * TTLs plus its removal delay plus a small slack. Wall time, which users experience, is only measured: from sending the registration to the
 * first response without the instance.
 */
public final class UnrenewedInstanceWorkload implements AutoCloseable {
    private static final Duration REMOVE_AFTER = Duration.ofSeconds(2);
    private static final long SLACK_MILLIS = 1_500; // a leader change, its scan for due leases, and a commit
    private static final int SHORTEST_TTL_SECONDS = 3;
    private static final int DIFFERENT_TTLS = 3;
    private static final long POLL_MILLIS = 200;

    private final RegistryClient client;
    private final ScheduledExecutorService timer;
    private final RandomGenerator random;
    private final List<Tracked> all = new ArrayList<>();
    private final Map<String, GuaranteeViolation> violations =
            new ConcurrentSkipListMap<>(); // the first of each service

    public UnrenewedInstanceWorkload(RegistryCluster cluster, ScheduledExecutorService timer, RandomGenerator random) {
        this.client = cluster.client().name("dead").build();
        this.timer = timer;
        this.random = random;
    }

    /** Registers one more instance, and polls until it is removed. */
    public synchronized void add() {
        Duration ttl = Duration.ofSeconds(SHORTEST_TTL_SECONDS + random.nextInt(DIFFERENT_TTLS));
        Tracked tracked = new Tracked("dead-%04d".formatted(all.size()), ttl);
        all.add(tracked);
        InstanceSpec spec = InstanceSpec.of(InstanceKey.of(tracked.service, "only"))
                .withLease(LeasePolicy.ofTtl(ttl).withRemoveAfter(REMOVE_AFTER));
        var unused = client.async()
                .register(spec, RegisterCondition.none())
                .whenComplete((granted, failure) -> tracked.registered(granted));
    }

    /** Returns true if every instance has been removed or has failed to register. */
    public synchronized boolean allRemoved() {
        return all.stream().allMatch(Tracked::isDone);
    }

    /**
     * Adds the violations and the lifetimes to a report. A lifetime in registry time ends at the last response that
     * contained the instance.
     */
    public synchronized void addTo(RobustnessReport report) {
        report.addAll(violations.values());
        double[] wall = ratios(Tracked::wallTimeRatio);
        report.count("abandoned instances", all.size());
        report.count("  lifetime / (2 TTL + removal), registry time", distribution(ratios(Tracked::registryTimeRatio)));
        report.count("  the same in wall time", distribution(wall));
        report.count(
                "  beyond 2 TTL + removal in wall time",
                Arrays.stream(wall).filter(ratio -> ratio > 1).count() + " of " + wall.length);
    }

    private double[] ratios(ToDoubleFunction<Tracked> ratio) {
        return all.stream()
                .filter(tracked -> tracked.removedNanos != 0)
                .mapToDouble(ratio)
                .sorted()
                .toArray();
    }

    private static String distribution(double[] ascending) {
        int size = ascending.length;
        return size == 0
                ? "none"
                : String.format(
                        Locale.ROOT,
                        "p50 %.2f, p90 %.2f, max %.2f",
                        ascending[size / 2],
                        ascending[size * 9 / 10],
                        ascending[size - 1]);
    }

    @Override
    public void close() {
        client.close();
    }

    private final class Tracked {
        private final String service;
        private final Duration ttl;
        private final long sentNanos = System.nanoTime();
        private long grantedMillis;
        private long lastSeenMillis;
        private volatile long removedNanos;
        private volatile boolean failed;

        private Tracked(String service, Duration ttl) {
            this.service = service;
            this.ttl = ttl;
        }

        private void registered(@Nullable GrantedLease granted) {
            if (granted == null) {
                failed = true; // the instance may or may not exist, so it cannot be measured
                return;
            }
            grantedMillis = granted.header().registryTimeMillis();
            schedulePoll();
        }

        private void schedulePoll() {
            var unused = timer.schedule(this::poll, POLL_MILLIS, TimeUnit.MILLISECONDS);
        }

        private void poll() {
            var unused = client.async()
                    .discover(ServiceQuery.of(service).withFilter(InstanceFilter.ALL))
                    .whenComplete((found, failure) -> {
                        if (found == null) {
                            schedulePoll();
                        } else {
                            onResponse(found);
                        }
                    });
        }

        private synchronized void onResponse(ServiceInstances found) {
            if (found.instances().isEmpty()) {
                removedNanos = System.nanoTime();
                return;
            }
            lastSeenMillis = found.header().registryTimeMillis();
            if (lastSeenMillis - grantedMillis > boundMillis() + SLACK_MILLIS) {
                String description = service + " is still registered " + (lastSeenMillis - grantedMillis)
                        + " ms of registry time after its last renewal; bound: " + boundMillis() + " ms";
                violations.putIfAbsent(service, new GuaranteeViolation("EventualExpiry", description));
            }
            schedulePoll();
        }

        private long boundMillis() {
            return ttl.multipliedBy(2).plus(REMOVE_AFTER).toMillis();
        }

        private boolean isDone() {
            return failed || removedNanos != 0;
        }

        private double wallTimeRatio() {
            return (removedNanos - sentNanos) / 1e6 / boundMillis();
        }

        private synchronized double registryTimeRatio() {
            return (double) (lastSeenMillis - grantedMillis) / boundMillis();
        }
    }
}
