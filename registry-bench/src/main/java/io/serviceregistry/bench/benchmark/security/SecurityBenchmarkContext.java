package io.serviceregistry.bench.benchmark.security;

import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.ClientCredentials;
import io.serviceregistry.bench.load.LoadPhases;
import io.serviceregistry.bench.load.LoadResult;
import io.serviceregistry.bench.load.LoadTarget;
import io.serviceregistry.bench.load.RegistryLoadTarget;
import io.serviceregistry.testkit.NodeJvmCommand;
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
 * The settings that all parts of the security benchmark share, and methods to start clusters and run loads with them.
 *
 * @param phases the total warm-up, which is divided among the conditions, and the measurement period of each run
 * @param budget the rate limit in calls per second, for each kind of call, client and node; well-behaved clients use half of it
 * @param output receives the lines of the report
 */
record SecurityBenchmarkContext(
        NodeJvmCommand java, Path directory, int rounds, LoadPhases phases, int budget, Consumer<String> output) {
    /** Lease TTL and maximum connection age; longer than any part of the benchmark, so that neither is reached. */
    static final Duration LIFETIME = Duration.ofHours(1);

    private static final Duration SETTLE_TIME = Duration.ofMillis(500);

    RegistryCluster cluster(String name, String settings) {
        return new RegistryCluster(3, directory.resolve(name), java, settings);
    }

    void print(Object line) {
        output.accept(line.toString());
    }

    static LoadTarget target(List<String> addresses, ClientCredentials credentials) {
        return new RegistryLoadTarget(addresses, credentials, 2, LIFETIME, Duration.ZERO, 1);
    }

    /** Warms up, then runs each condition once per round, rotating the order between rounds. Returns the results by condition. */
    <C, R> List<List<R>> runInterleaved(List<C> conditions, BiFunction<C, LoadPhases, R> run) {
        List<List<R>> results = new ArrayList<>();
        for (C condition : conditions) {
            R unused = run.apply(
                    condition, new LoadPhases(Duration.ZERO, phases.warmUp().dividedBy(conditions.size())));
            results.add(new ArrayList<>());
        }
        for (int round = 0; round < rounds; round++) {
            for (int turn = 0; turn < conditions.size(); turn++) {
                int next = (round + turn) % conditions.size();
                results.get(next).add(run.apply(conditions.get(next), new LoadPhases(SETTLE_TIME, phases.measure())));
            }
        }
        return results;
    }

    /** Returns the number of successful operations under "served", and the number of failed calls under each error reason. */
    static Map<String, Long> outcomes(Stream<LoadResult> runs) {
        Map<String, Long> outcomes = new TreeMap<>();
        runs.forEach(run -> {
            outcomes.merge("served", run.acknowledged(), Long::sum);
            run.errors().forEach((reason, count) -> outcomes.merge(reason, count, Long::sum));
        });
        return outcomes;
    }
}
