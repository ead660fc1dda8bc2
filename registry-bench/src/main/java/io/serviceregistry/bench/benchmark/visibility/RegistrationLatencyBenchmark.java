package io.serviceregistry.bench.benchmark.visibility;

import io.serviceregistry.bench.cluster.RaftRoleSnapshot.Node;
import io.serviceregistry.bench.load.InstanceNameGenerator;
import io.serviceregistry.bench.load.InstanceNameGenerator.Name;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import io.serviceregistry.bench.report.LatencyHistogram;
import io.serviceregistry.proto.v1.Consistency;
import io.serviceregistry.proto.v1.RegisterRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * The registration phase of the visibility benchmark: sends registrations at a fixed rate to the nodes round-robin, without waiting for
 * responses, and a baseline echo call halfway between each two. After each acknowledgement, a linearizable read on a follower must return
 * the instance.
 *
 * <p>Latencies are measured from the time a registration is sent. The delay between the scheduled and the actual send time is reported
 * separately.
 */
final class RegistrationLatencyBenchmark {
    /** Lease TTL; far longer than a run, so that no instance of this phase expires. */
    private static final Duration TTL = Duration.ofMinutes(10);

    private static final Duration REMOVE_AFTER = Duration.ZERO;

    private static final Executor NEXT_POLL =
            CompletableFuture.delayedExecutor(500, TimeUnit.MICROSECONDS, Runnable::run);
    private static final long POLL_TIMEOUT_NANOS = Duration.ofSeconds(20).toNanos();

    private final AsyncBenchmarkClient client;
    private final VisibilityBenchmarkSettings plan;
    private final WatchEventTracker joined;
    private final VisibilityErrorCollector errors;
    private final List<Integer> followers = new ArrayList<>();

    private final LatencyHistogram sendDelay = new LatencyHistogram("sent, after it was due");
    private final LatencyHistogram echoed = new LatencyHistogram("control: a bare echo of the same bytes");
    private final LatencyHistogram byLeader = new LatencyHistogram("acknowledged, asked of the leader");
    private final LatencyHistogram byFollower = new LatencyHistogram("acknowledged, asked of a follower");
    private final LatencyHistogram read =
            new LatencyHistogram("shown by a linearizable read on a follower, begun at the acknowledgement");
    private final LatencyHistogram readAlone = new LatencyHistogram("  that read by itself");
    private final List<LatencyHistogram> local = new ArrayList<>();

    RegistrationLatencyBenchmark(
            AsyncBenchmarkClient client,
            VisibilityBenchmarkSettings plan,
            WatchEventTracker joined,
            VisibilityErrorCollector errors) {
        this.client = client;
        this.plan = plan;
        this.joined = joined;
        this.errors = errors;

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
        List<SimulatedLoadClient> callers = SimulatedLoadClient.copies(VisibilityBenchmarkSettings.CALLERS, turn -> {
            long number = turn.number() / 2;
            var name = new Name("visible-" + number / InstanceNameGenerator.PER_SERVICE, "i-" + number, number);
            RegisterRequest request = client.registration(name, TTL, REMOVE_AFTER);
            long sent = System.nanoTime();
            if (turn.number() % 2 == 1) {
                return errors.track(echo.call(request).thenRun(() -> recordSince(echoed, sent, name)));
            }
            recordSince(sendDelay, turn.dueNanos(), name);
            return register(name, request, sent);
        });
        LoadDriver.runCalls(callers, 2 * plan.callsPerSecond(), 2 * plan.calls());
    }

    private CompletableFuture<?> register(Name name, RegisterRequest request, long sent) {
        int node = (int) (name.number() % client.nodes().size());
        joined.expect(name.id(), sent, name.number() >= plan.warmUpCalls());
        List<CompletableFuture<?>> calls = new ArrayList<>();
        calls.add(joined.forgetIfFailed(name.id(), client.register(node, request))
                .thenCompose(acknowledged -> {
                    recordSince(client.nodes().get(node).isLeader() ? byLeader : byFollower, sent, name);
                    return followers.isEmpty() ? CompletableFuture.allOf() : read(name, sent);
                }));
        if (name.number() % plan.pollEvery() == 0) {
            for (int i = 0; i < followers.size(); i++) {
                calls.add(pollLocally(i, name, sent));
            }
        }
        return CompletableFuture.allOf(calls.stream().map(errors::track).toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<Void> read(Name name, long sentNanos) {
        int follower = followers.get((int) (name.number() % followers.size()));
        long start = System.nanoTime();
        return client.lookUp(follower, name, Consistency.CONSISTENCY_LINEARIZABLE)
                .thenAccept(found -> {
                    recordSince(read, sentNanos, name);
                    recordSince(readAlone, start, name);
                    if (!found) {
                        errors.addViolation(
                                "Linearizable",
                                "a read on " + client.nodes().get(follower).id() + " was begun when " + name.id()
                                        + " was acknowledged, and did not show it");
                    }
                });
    }

    /** Polls a follower with local reads until it returns the instance or the timeout expires. */
    private CompletableFuture<Boolean> pollLocally(int follower, Name name, long sentNanos) {
        return client.lookUp(followers.get(follower), name, Consistency.CONSISTENCY_LOCAL)
                .thenCompose(found -> {
                    CompletableFuture<Boolean> result = CompletableFuture.completedFuture(found);
                    if (found) {
                        recordSince(local.get(follower), sentNanos, name);
                    } else if (System.nanoTime() - sentNanos > POLL_TIMEOUT_NANOS) {
                        errors.addFailure("NOT_SHOWN_BY_LOCAL_READS");
                    } else {
                        return result.thenComposeAsync(missing -> pollLocally(follower, name, sentNanos), NEXT_POLL);
                    }
                    return result;
                });
    }

    /** Records the time since {@code startNanos}, unless the instance belongs to the warm-up. */
    private void recordSince(LatencyHistogram latency, long startNanos, Name name) {
        if (name.number() >= plan.warmUpCalls()) {
            latency.record(System.nanoTime() - startNanos);
        }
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
