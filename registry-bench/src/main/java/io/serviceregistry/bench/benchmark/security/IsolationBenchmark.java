package io.serviceregistry.bench.benchmark.security;

import io.serviceregistry.bench.cluster.AutoRenewedInstances;
import io.serviceregistry.bench.cluster.GeneratedToken;
import io.serviceregistry.bench.cluster.Jcmd;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.LoadPhases;
import io.serviceregistry.bench.load.LoadResult;
import io.serviceregistry.bench.load.LoadTarget;
import io.serviceregistry.bench.report.PairedComparison;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/** Measures the latency of well-behaved clients on all nodes while another client exceeds a limit on the leader. */
final class IsolationBenchmark {
    private static final int OVERLOAD_FACTOR = 10;
    private static final int LEASES = 50;
    private static final Duration TTL = Duration.ofSeconds(3);

    /**
     * The traffic of a client that may disturb the others.
     *
     * @param outcomeSummary summarizes the outcomes of that client's calls in the given runs
     */
    private record Disturbance(
            String name, List<OpenLoopCallerGroup> traffic, Function<Stream<LoadResult>, Object> outcomeSummary) {}

    private final SecurityBenchmarkContext context;
    private final RegistryCluster cluster;
    private final String leader;
    private final LongSummaryStatistics resident = new LongSummaryStatistics();

    private IsolationBenchmark(SecurityBenchmarkContext context, RegistryCluster cluster) {
        this.context = context;
        this.cluster = cluster;
        cluster.startAndAwaitReady();
        this.leader = cluster.status("n1").getHeader().getLeaderId();
    }

    /**
     * Measures the effect of a client that sends exactly its rate limit for each kind of call, and of one that sends ten times as much and
     * ignores rejections.
     */
    static void measureRateLimits(SecurityBenchmarkContext context) {
        String budgets = "budget: {reads: %1$s, writes: %1$s, renewals: %1$s}\n".formatted(context.budget());
        try (RegistryCluster cluster = context.cluster("budget", budgets)
                .withTls(SecurityBenchmarkContext.LIFETIME)
                .withAccessControl()) {
            IsolationBenchmark bystanders = new IsolationBenchmark(context, cluster);
            GeneratedToken token = new GeneratedToken("greedy");
            cluster.authorize(token);
            try (LoadTarget greedy = SecurityBenchmarkContext.target(
                    List.of(cluster.address(bystanders.leader)),
                    cluster.credentials().withToken(token.text()))) {
                var modest = OpenLoopCallerGroup.ofEachKind(greedy, "modest", context.budget());
                var excessive = OpenLoopCallerGroup.ofEachKind(greedy, "greedy", OVERLOAD_FACTOR * context.budget());
                bystanders.measure(List.of(
                        new Disturbance("caller at its budget", modest, SecurityBenchmarkContext::outcomes),
                        new Disturbance("greedy caller", excessive, SecurityBenchmarkContext::outcomes)));
            }
        }
    }

    /** Measures the effect of each {@link PortLimitViolation}. TLS and access control are off, so that only the limit can reject the traffic. */
    static void measureConnectionLimits(SecurityBenchmarkContext context) {
        try (RegistryCluster cluster =
                context.cluster("limits", PortLimitViolation.SETTINGS).withHttp()) {
            IsolationBenchmark bystanders = new IsolationBenchmark(context, cluster);
            bystanders.measure(Stream.of(PortLimitViolation.values())
                    .map(violation -> new LimitViolatingClient(violation, cluster, bystanders.leader))
                    .map(client -> new Disturbance(
                            client.traffic().name(), List.of(client.traffic()), runs -> client.responses()))
                    .toList());
        }
    }

    private void measure(List<Disturbance> disturbances) {
        try (LoadTarget target = SecurityBenchmarkContext.target(cluster.addresses(), cluster.credentials());
                AutoRenewedInstances kept = new AutoRenewedInstances("kept", 1, cluster)) {
            List<OpenLoopCallerGroup> baseline = OpenLoopCallerGroup.ofEachKind(
                    target, "bystanders", cluster.ids().size() * context.budget() / 2.0);
            kept.register(LEASES, List.of(TTL));
            List<List<OpenLoopCallerGroup>> conditions = new ArrayList<>(List.of(baseline));
            disturbances.forEach(
                    disturbance -> conditions.add(Stream.concat(baseline.stream(), disturbance.traffic().stream())
                            .toList()));
            Jcmd jvm = cluster.jcmd(leader);
            long heap = jvm.heapBytesInUse();
            long term = cluster.status(leader).getTerm();
            long losses = kept.losses();

            report(baseline, disturbances, context.runInterleaved(conditions, this::run));
            long terms = cluster.status(leader).getTerm() - term;
            context.print("leases lost: %d of %d; new terms: %d".formatted(kept.losses() - losses, LEASES, terms));
            long heapAfter = jvm.heapBytesInUse();
            context.print(
                    "leader's heap after a collection: %d MiB before, %d MiB after; resident after each run: %d to %d MiB%n"
                            .formatted(heap >> 20, heapAfter >> 20, resident.getMin() >> 20, resident.getMax() >> 20));
        }
    }

    private List<LoadResult> run(List<OpenLoopCallerGroup> traffic, LoadPhases phases) {
        List<CompletableFuture<LoadResult>> running = traffic.stream()
                .map(each -> LoadDriver.start(each.callers(), each.perSecond(), phases))
                .toList();
        List<LoadResult> results = running.stream().map(CompletableFuture::join).toList();
        resident.accept(cluster.process(leader).residentBytes());
        return results;
    }

    /**
     * Prints the outcomes of all calls, and the p99 latency of the well-behaved clients with and without each disturbance.
     *
     * @param runs indexed by condition, round and traffic; the undisturbed condition and the well-behaved traffic come first
     */
    private void report(
            List<OpenLoopCallerGroup> baseline, List<Disturbance> disturbances, List<List<List<LoadResult>>> runs) {
        List<PairedComparison> comparisons = new ArrayList<>();
        for (int i = 0; i < disturbances.size(); i++) {
            String name = disturbances.get(i).name();
            List<List<LoadResult>> with = runs.get(i + 1);
            Stream<LoadResult> own =
                    with.stream().flatMap(round -> round.stream().skip(baseline.size()));
            Stream<LoadResult> others =
                    with.stream().flatMap(round -> round.stream().limit(baseline.size()));
            context.print(name + ": " + disturbances.get(i).outcomeSummary().apply(own) + ", others: "
                    + SecurityBenchmarkContext.outcomes(others));
            for (int kind = 0; kind < baseline.size(); kind++) {
                String row = name + ": others' " + baseline.get(kind).name() + ", p99";
                comparisons.add(PairedComparison.ofCost(row, "ms", p99(runs.get(0), kind), p99(with, kind)));
            }
        }
        context.print(PairedComparison.table(comparisons, "without", "with"));
    }

    private static List<Double> p99(List<List<LoadResult>> rounds, int kind) {
        return rounds.stream()
                .map(round -> round.get(kind).percentileMillis(99))
                .toList();
    }
}
