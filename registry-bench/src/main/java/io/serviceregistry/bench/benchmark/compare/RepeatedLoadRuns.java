package io.serviceregistry.bench.benchmark.compare;

import io.serviceregistry.bench.cluster.ProcessCpu;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.LoadPhases;
import io.serviceregistry.bench.load.LoadResult;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import io.serviceregistry.bench.report.PairedComparison;
import io.serviceregistry.bench.report.PairedComparison.Direction;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.IntStream;

/** One closed-loop load on one system, and the results of its repeated runs. */
final class RepeatedLoadRuns {
    /**
     * The result of one run, with CPU times per acknowledged operation. Unlike throughput and latency, CPU times hardly depend on other
     * load on the machine.
     */
    record Run(LoadResult load, double serverCpuMicros, double generatorCpuMicros) {}

    private static final double ROUND_SECONDS = 30;

    private final BenchmarkClusterFactory testbed;
    private final BenchmarkedCluster servers;
    private final String name;
    private final List<SimulatedLoadClient> callers;
    private final List<Run> runs = new ArrayList<>();

    RepeatedLoadRuns(
            BenchmarkClusterFactory testbed,
            BenchmarkedCluster servers,
            String name,
            List<SimulatedLoadClient> callers) {
        this.testbed = testbed;
        this.servers = servers;
        this.name = name;
        this.callers = callers;
    }

    /** Warms up all series, then runs each once in every round, so that a change in the machine's speed affects all of them. */
    static void measure(ComparisonSettings plan, double warmUpSeconds, List<RepeatedLoadRuns> all) {
        all.forEach(series -> series.warmUp(warmUpSeconds));
        LoadPhases phases = LoadPhases.ofSeconds(plan.warmUpSeconds(), plan.measureSeconds());
        for (int round = 0; round < plan.rounds(); round++) {
            all.forEach(series -> series.runs.add(series.run("", phases)));
        }
    }

    /** Runs the loads in turn, in rounds of 30 s, until the JIT compilers have had the time of the steady-state load. */
    static void reachSteadyState(ComparisonSettings plan, List<RepeatedLoadRuns> loads) {
        for (double left = plan.steadyLoadSeconds(); left > 0; left -= ROUND_SECONDS) {
            double each = Math.min(left, ROUND_SECONDS) / loads.size();
            loads.forEach(load -> load.warmUp(each));
        }
    }

    /** Runs the load without recording a result. */
    void warmUp(double seconds) {
        if (seconds > 0) {
            run(", warm-up", LoadPhases.ofSeconds(0, seconds));
        }
    }

    /** Runs the load once and prints the result. */
    Run run(String suffix, LoadPhases phases) {
        long generator = ProcessHandle.current().pid();
        long serversBefore = servers.cpuMicros();
        long generatorBefore = ProcessCpu.micros(generator);
        LoadResult load = LoadDriver.run(callers, LoadDriver.CLOSED_LOOP, phases);
        double items = (double) Math.max(1, load.acknowledged());
        double serverCpu = (servers.cpuMicros() - serversBefore) / items;
        double generatorCpu = (ProcessCpu.micros(generator) - generatorBefore) / items;
        String failed = load.errors().isEmpty() ? "" : ", FAILED: " + load.errors();
        testbed.print(String.format(
                Locale.ROOT,
                "  %s, %s: %s, CPU of the servers %.0f us, of the generator %.0f us%s",
                servers.name(),
                name + suffix,
                load.summary(),
                serverCpu,
                generatorCpu,
                failed));
        servers.awaitIdle();
        return new Run(load, serverCpu, generatorCpu);
    }

    /** Returns the ratio of this series' server CPU time to that of another, for each round. */
    List<Double> cpuDividedBy(RepeatedLoadRuns other) {
        return IntStream.range(0, runs.size())
                .mapToObj(i -> runs.get(i).serverCpuMicros() / other.runs.get(i).serverCpuMicros())
                .toList();
    }

    /** Compares the runs of this series with those of a peer, under the name of this series. */
    List<PairedComparison> compareWith(RepeatedLoadRuns peer) {
        return compare(name, runs, peer.runs);
    }

    /** Like {@link #compareWith}, for a benchmark with several peers: the rows also name the peer. */
    List<PairedComparison> compareWithNamed(RepeatedLoadRuns peer) {
        return compare(name + " (beside " + peer.servers.name() + ")", runs, peer.runs);
    }

    static List<PairedComparison> compare(String name, List<Run> registry, List<Run> peer) {
        interface Metric {
            PairedComparison of(String suffix, String unit, Direction better, Function<Run, Double> value);
        }
        Metric metric = (suffix, unit, better, value) -> new PairedComparison(
                name + suffix,
                unit,
                better,
                registry.stream().map(value).toList(),
                peer.stream().map(value).toList());
        return List.of(
                metric.of("", "1/s", Direction.MORE, run -> run.load().itemsPerSecond()),
                metric.of(", p50", "ms", Direction.LESS, run -> run.load().percentileMillis(50)),
                metric.of(", p99", "ms", Direction.LESS, run -> run.load().percentileMillis(99)),
                metric.of(", CPU of the servers for each", "us", Direction.LESS, Run::serverCpuMicros),
                metric.of(", CPU of the generator for each", "us", Direction.LESS, Run::generatorCpuMicros));
    }
}
