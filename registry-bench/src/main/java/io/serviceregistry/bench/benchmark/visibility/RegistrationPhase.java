package io.serviceregistry.bench.benchmark.visibility;

import io.serviceregistry.bench.cluster.ClusterRoles.Node;
import io.serviceregistry.bench.load.FixedRateSchedule;
import io.serviceregistry.bench.load.InFlightCounter;
import io.serviceregistry.bench.load.InstanceNames;
import io.serviceregistry.bench.report.LatencyHistogram;
import io.serviceregistry.proto.v1.Consistency;
import io.serviceregistry.proto.v1.RegisterRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The registration phase of the visibility benchmark: sends registrations at a fixed rate to the nodes round-robin, without waiting for
 * responses, and a baseline echo call halfway between each two. After each acknowledgement, a linearizable read on a follower must return
 * the instance.
 *
 * <p>Latencies are measured from the time a registration is sent. The delay between the scheduled and the actual send time is reported
 * separately.
 */
final class RegistrationPhase {
    /** Lease TTL; far longer than a run, so that no instance of this phase expires. */
    private static final Duration TTL = Duration.ofMinutes(10);

    private static final Duration REMOVE_AFTER = Duration.ZERO;

    private static final long POLL_MICROS = 500;
    private static final long POLL_TIMEOUT_NANOS = Duration.ofSeconds(20).toNanos();

    private final NamespaceClient client;
    private final VisibilityPlan plan;
    private final WatchEventTracker joined;
    private final VisibilityErrors errors;
    private final ScheduledExecutorService timer;
    private final InFlightCounter inFlight = new InFlightCounter();
    private final List<Integer> followers = new ArrayList<>();

    private final LatencyHistogram sendDelay = new LatencyHistogram("sent, after it was due");
    private final LatencyHistogram echoed = new LatencyHistogram("control: a bare echo of the same bytes");
    private final LatencyHistogram byLeader = new LatencyHistogram("acknowledged, asked of the leader");
    private final LatencyHistogram byFollower = new LatencyHistogram("acknowledged, asked of a follower");
    private final LatencyHistogram read =
            new LatencyHistogram("shown by a linearizable read on a follower, begun at the acknowledgement");
    private final LatencyHistogram readAlone = new LatencyHistogram("  that read by itself");
    private final List<LatencyHistogram> local = new ArrayList<>();

    RegistrationPhase(
            NamespaceClient client,
            VisibilityPlan plan,
            WatchEventTracker joined,
            VisibilityErrors errors,
            ScheduledExecutorService timer) {
        this.client = client;
        this.plan = plan;
        this.joined = joined;
        this.errors = errors;
        this.timer = timer;
        for (int i = 0; i < client.nodes().size(); i++) {
            Node node = client.nodes().get(i);
            if (!node.isLeader()) {
                followers.add(i);
                local.add(new LatencyHistogram("shown by local reads on " + node.id() + ", a follower"));
            }
        }
    }

    /** Makes all calls and blocks until the last has completed. */
    void run(EchoBaseline echo) {
        FixedRateSchedule schedule = new FixedRateSchedule(System.nanoTime(), 2 * plan.callsPerSecond());
        for (long turn = 0; turn < 2 * plan.calls(); turn++) {
            long due = schedule.dueNanos(turn);
            for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
                LockSupport.parkNanos(left);
            }
            long number = turn / 2;
            boolean measured = number >= plan.warmUpCalls();
            RegisterRequest request = client.registration(name(number), TTL, REMOVE_AFTER);
            if (turn % 2 == 0) {
                register(number, request, due, measured);
            } else {
                echo(echo, request, measured);
            }
        }
        inFlight.awaitZero();
    }

    private static InstanceNames.Name name(long number) {
        return new InstanceNames.Name("visible-" + number / InstanceNames.PER_SERVICE, "i-" + number, number);
    }

    private void echo(EchoBaseline echo, RegisterRequest request, boolean measured) {
        inFlight.enter();
        long sent = System.nanoTime();
        echo.call(
                request,
                () -> {
                    recordIfMeasured(echoed, System.nanoTime() - sent, measured);
                    inFlight.exit();
                },
                this::onCallFailure);
    }

    private void register(long number, RegisterRequest request, long dueNanos, boolean measured) {
        InstanceNames.Name name = name(number);
        int node = (int) (number % client.nodes().size());
        LatencyHistogram acknowledged = client.nodes().get(node).isLeader() ? byLeader : byFollower;
        inFlight.enter();
        long sent = System.nanoTime();
        recordIfMeasured(sendDelay, sent - dueNanos, measured);
        joined.expect(name.id(), sent, measured);
        client.register(
                node,
                request,
                () -> {
                    recordIfMeasured(acknowledged, System.nanoTime() - sent, measured);
                    read(name, sent, measured);
                },
                reason -> {
                    joined.forget(name.id());
                    onCallFailure(reason);
                });
        if (number % plan.pollEvery() == 0) {
            for (int i = 0; i < followers.size(); i++) {
                inFlight.enter();
                pollLocally(i, name, sent, measured);
            }
        }
    }

    private void read(InstanceNames.Name name, long sentNanos, boolean measured) {
        if (followers.isEmpty()) {
            inFlight.exit();
            return;
        }
        int follower = followers.get((int) (name.number() % followers.size()));
        long start = System.nanoTime();
        client.lookUp(
                follower,
                name,
                Consistency.CONSISTENCY_LINEARIZABLE,
                found -> {
                    long now = System.nanoTime();
                    recordIfMeasured(read, now - sentNanos, measured);
                    recordIfMeasured(readAlone, now - start, measured);
                    if (!found) {
                        errors.addViolation(
                                "Linearizable",
                                "a read on " + client.nodes().get(follower).id() + " was begun when " + name.id()
                                        + " was acknowledged, and did not show it");
                    }
                    inFlight.exit();
                },
                this::onCallFailure);
    }

    /** Polls a follower with local reads until it returns the instance or the timeout expires. */
    private void pollLocally(int follower, InstanceNames.Name name, long sentNanos, boolean measured) {
        client.lookUp(
                followers.get(follower),
                name,
                Consistency.CONSISTENCY_LOCAL,
                found -> {
                    long nanos = System.nanoTime() - sentNanos;
                    if (found) {
                        recordIfMeasured(local.get(follower), nanos, measured);
                        inFlight.exit();
                    } else if (nanos > POLL_TIMEOUT_NANOS) {
                        onCallFailure("NOT_SHOWN_BY_LOCAL_READS");
                    } else {
                        var unused = timer.schedule(
                                () -> pollLocally(follower, name, sentNanos, measured),
                                POLL_MICROS,
                                TimeUnit.MICROSECONDS);
                    }
                },
                this::onCallFailure);
    }

    private static void recordIfMeasured(LatencyHistogram latency, long nanos, boolean measured) {
        if (measured) {
            latency.record(nanos);
        }
    }

    private void onCallFailure(String reason) {
        errors.addFailure(reason);
        inFlight.exit();
    }

    /** Returns all histograms of this phase, including the given ones of the watches, roughly in the order of the events. */
    List<LatencyHistogram> latencies(List<LatencyHistogram> watchLatencies) {
        List<LatencyHistogram> all = new ArrayList<>(List.of(echoed, sendDelay, byLeader, byFollower));
        all.addAll(watchLatencies);
        all.addAll(List.of(read, readAlone));
        all.addAll(local);
        return all;
    }
}
