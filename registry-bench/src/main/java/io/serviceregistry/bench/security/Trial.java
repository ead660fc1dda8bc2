package io.serviceregistry.bench.security;

import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.Credentials;
import io.serviceregistry.bench.load.LoadResult;
import io.serviceregistry.bench.load.Phases;
import io.serviceregistry.bench.load.RegistryTarget;
import io.serviceregistry.bench.load.Target;
import io.serviceregistry.testkit.NodeJava;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Where and for how long a part measures.
 *
 * @param warmUpSeconds before the first round, for all conditions together
 * @param seconds measured in each run
 * @param budget calls of each kind a second, for a caller at a node; bystanders use half of it
 * @param say takes lines for people
 */
record Trial(
        NodeJava java,
        Path directory,
        int rounds,
        double warmUpSeconds,
        double seconds,
        int budget,
        Consumer<String> say) {
    /** Longer than any part: no lease lapses and no connection ends for its age. */
    static final Duration LONG = Duration.ofHours(1);

    private static final double SETTLE_SECONDS = 0.5;

    RegistryCluster cluster(String name, String settings) {
        return new RegistryCluster(3, directory.resolve(name), java, settings);
    }

    /** Starts a cluster, and waits until it serves its load. */
    static void start(RegistryCluster cluster) {
        cluster.start();
        cluster.ids().forEach(cluster::status);
        cluster.admitLoad();
    }

    static Target target(List<String> addresses, Credentials credentials) {
        return new RegistryTarget(addresses, credentials, 2, LONG, Duration.ZERO, 1);
    }

    /** Warms up, then runs the conditions in turn, each round beginning with another; the results of each condition. */
    <C, R> List<List<R>> inTurn(List<C> conditions, BiFunction<C, Phases, R> run) {
        List<List<R>> results = new ArrayList<>();
        for (C condition : conditions) {
            R unused = run.apply(condition, Phases.ofSeconds(0, warmUpSeconds / conditions.size()));
            results.add(new ArrayList<>());
        }
        for (int round = 0; round < rounds; round++) {
            for (int turn = 0; turn < conditions.size(); turn++) {
                int next = (round + turn) % conditions.size();
                results.get(next).add(run.apply(conditions.get(next), Phases.ofSeconds(SETTLE_SECONDS, seconds)));
            }
        }
        return results;
    }

    /** How the calls of runs ended. */
    static Map<String, Long> outcomes(Stream<LoadResult> runs) {
        Map<String, Long> outcomes = new TreeMap<>();
        runs.forEach(run -> {
            outcomes.merge("served", run.acknowledged(), Long::sum);
            run.errors().forEach((reason, count) -> outcomes.merge(reason, count, Long::sum));
        });
        return outcomes;
    }
}
