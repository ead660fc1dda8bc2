package io.serviceregistry.bench.security;

import io.serviceregistry.bench.cluster.Jcmd;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.cluster.Token;
import io.serviceregistry.bench.fault.KeptInstances;
import io.serviceregistry.bench.load.LoadResult;
import io.serviceregistry.bench.load.Phases;
import io.serviceregistry.bench.load.Target;
import io.serviceregistry.bench.report.Comparison;
import io.serviceregistry.bench.report.Comparison.Better;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.Function;
import java.util.stream.Stream;

/** Measures the latency of well-behaved clients on all nodes while another client exceeds a limit on the leader. */
final class Bystanders {
    private static final int TIMES_THE_BUDGET = 10;
    private static final int LEASES = 50;
    private static final Duration TTL = Duration.ofSeconds(3);

    /**
     * The traffic of a client that may disturb the others.
     *
     * @param heard summarizes the outcomes of that client's calls in the given runs
     */
    private record Nuisance(String name, List<Traffic> traffic, Function<Stream<LoadResult>, Object> heard) {}

    private final Trial trial;
    private final RegistryCluster cluster;
    private final String leader;
    private final LongSummaryStatistics resident = new LongSummaryStatistics();

    private Bystanders(Trial trial, RegistryCluster cluster) {
        this.trial = trial;
        this.cluster = cluster;
        Trial.start(cluster);
        this.leader = cluster.status("n1").getHeader().getLeaderId();
    }

    /**
     * Measures the effect of a client that sends exactly its rate limit for each kind of call, and of one that sends ten times as much and
     * ignores rejections.
     */
    static void besideAGreedyCaller(Trial trial) {
        String budgets = "budget: {reads: %1$s, writes: %1$s, renewals: %1$s}\n".formatted(trial.budget());
        try (RegistryCluster cluster =
                trial.cluster("budget", budgets).withTls(Trial.LONG).withRights()) {
            Bystanders bystanders = new Bystanders(trial, cluster);
            Token token = new Token("greedy");
            cluster.admit(token);
            try (Target greedy = Trial.target(
                    List.of(cluster.address(bystanders.leader)),
                    cluster.credentials().with(token.text()))) {
                bystanders.beside(List.of(
                        new Nuisance(
                                "caller at its budget",
                                Traffic.ofEachKind(greedy, "modest", trial.budget()),
                                Trial::outcomes),
                        new Nuisance(
                                "greedy caller",
                                Traffic.ofEachKind(greedy, "greedy", TIMES_THE_BUDGET * trial.budget()),
                                Trial::outcomes)));
            }
        }
    }

    /** Measures the effect of each {@link Excess}. TLS and access control are off, so that only the limit can reject the traffic. */
    static void besideExcesses(Trial trial) {
        try (RegistryCluster cluster = trial.cluster("limits", Excess.SETTINGS).withHttp()) {
            Bystanders bystanders = new Bystanders(trial, cluster);
            bystanders.beside(Stream.of(Excess.values())
                    .map(excess -> new ExcessiveClient(excess, cluster, bystanders.leader))
                    .map(client ->
                            new Nuisance(client.traffic().name(), List.of(client.traffic()), runs -> client.answers()))
                    .toList());
        }
    }

    private void beside(List<Nuisance> nuisances) {
        try (Target target = Trial.target(cluster.addresses(), cluster.credentials());
                KeptInstances kept = new KeptInstances("kept", 1, cluster)) {
            List<Traffic> own =
                    Traffic.ofEachKind(target, "bystanders", cluster.ids().size() * trial.budget() / 2.0);
            kept.register(LEASES, List.of(TTL));
            List<List<Traffic>> conditions = new ArrayList<>(List.of(own));
            nuisances.forEach(nuisance -> conditions.add(
                    Stream.concat(own.stream(), nuisance.traffic().stream()).toList()));
            Jcmd jvm = new Jcmd(trial.java().javaHome(), cluster.process(leader).pid());
            long heap = jvm.heapBytesInUse();
            long term = cluster.status(leader).getTerm();
            long losses = kept.losses();

            report(own, nuisances, trial.inTurn(conditions, this::run));
            trial.say()
                    .accept("leases lost: %d of %d; new terms: %d"
                            .formatted(
                                    kept.losses() - losses,
                                    LEASES,
                                    cluster.status(leader).getTerm() - term));
            trial.say()
                    .accept(
                            "leader's heap after a collection: %d MiB before, %d MiB after; resident after each run: %d to %d MiB%n"
                                    .formatted(
                                            heap >> 20,
                                            jvm.heapBytesInUse() >> 20,
                                            resident.getMin() >> 20,
                                            resident.getMax() >> 20));
        }
    }

    private List<LoadResult> run(List<Traffic> traffic, Phases phases) {
        List<LoadResult> results = Traffic.together(traffic, phases);
        resident.accept(cluster.process(leader).residentBytes());
        return results;
    }

    /**
     * Prints the outcomes of all calls, and the p99 latency of the well-behaved clients with and without each disturbance.
     *
     * @param runs indexed by condition, round and traffic; the undisturbed condition and the well-behaved traffic come first
     */
    private void report(List<Traffic> own, List<Nuisance> nuisances, List<List<List<LoadResult>>> runs) {
        List<Comparison> comparisons = new ArrayList<>();
        for (int i = 0; i < nuisances.size(); i++) {
            String name = nuisances.get(i).name();
            List<List<LoadResult>> with = runs.get(i + 1);
            trial.say()
                    .accept(name + ": "
                            + nuisances
                                    .get(i)
                                    .heard()
                                    .apply(with.stream()
                                            .flatMap(round -> round.stream().skip(own.size())))
                            + ", others: "
                            + Trial.outcomes(with.stream()
                                    .flatMap(round -> round.stream().limit(own.size()))));
            for (int kind = 0; kind < own.size(); kind++) {
                comparisons.add(new Comparison(
                        name + ": others' " + own.get(kind).name() + ", p99",
                        "ms",
                        Better.LESS,
                        p99(runs.get(0), kind),
                        p99(with, kind)));
            }
        }
        trial.say().accept(Comparison.table(comparisons, "without", "with").toString());
    }

    private static List<Double> p99(List<List<LoadResult>> rounds, int kind) {
        return rounds.stream().map(round -> round.get(kind).millisAt(99)).toList();
    }
}
