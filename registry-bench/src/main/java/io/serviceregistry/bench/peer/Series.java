package io.serviceregistry.bench.peer;

import io.serviceregistry.bench.cluster.ProcessCpu;
import io.serviceregistry.bench.load.Caller;
import io.serviceregistry.bench.load.ClosedLoop;
import io.serviceregistry.bench.load.LoadResult;
import io.serviceregistry.bench.load.Phases;
import io.serviceregistry.bench.report.Comparison;
import io.serviceregistry.bench.report.Comparison.Better;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/** One closed-loop load on one system, and the results of its repeated runs. */
final class Series {
    /**
     * The result of one run, with CPU times per acknowledged operation. Unlike throughput and latency, CPU times hardly depend on other
     * load on the machine.
     */
    record Run(LoadResult load, double serverCpuMicros, double generatorCpuMicros) {}

    private final Testbed testbed;
    private final Servers servers;
    private final String name;
    private final List<Caller> callers;
    private final List<Run> runs = new ArrayList<>();

    Series(Testbed testbed, Servers servers, String name, List<Caller> callers) {
        this.testbed = testbed;
        this.servers = servers;
        this.name = name;
        this.callers = callers;
    }

    /** Warms up all series, then measures them {@linkplain #inTurn in interleaved rounds}. */
    static void warmUpAndMeasure(Plan plan, List<Series> all) {
        all.forEach(series -> series.warmUp(plan.firstWarmUpSeconds()));
        inTurn(plan, all);
    }

    /** Runs each series once in every round, so that a change in the machine's speed affects all of them. */
    static void inTurn(Plan plan, List<Series> all) {
        Phases phases = Phases.ofSeconds(plan.warmUpSeconds(), plan.measureSeconds());
        for (int round = 0; round < plan.rounds(); round++) {
            all.forEach(series -> series.runs.add(series.run("", phases)));
        }
    }

    /** Runs the load without recording a result. */
    void warmUp(double seconds) {
        if (seconds > 0) {
            run(", warm-up", Phases.ofSeconds(0, seconds));
        }
    }

    /** Runs the load once and prints the result. */
    Run run(String suffix, Phases phases) {
        long generator = ProcessHandle.current().pid();
        long serversBefore = servers.cpuMicros();
        long generatorBefore = ProcessCpu.micros(generator);
        LoadResult load = ClosedLoop.run(callers, phases);
        double items = (double) Math.max(1, load.acknowledged());
        Run run = new Run(
                load,
                (servers.cpuMicros() - serversBefore) / items,
                (ProcessCpu.micros(generator) - generatorBefore) / items);
        testbed.say(
                "  %s, %s: %,.0f/s, p50 %.2f ms, p99 %.2f ms, CPU of the servers %.0f us, of the generator %.0f us%s"
                        .formatted(
                                servers.name(),
                                name + suffix,
                                load.itemsPerSecond(),
                                load.millisAt(50),
                                load.millisAt(99),
                                run.serverCpuMicros(),
                                run.generatorCpuMicros(),
                                load.errors().isEmpty() ? "" : ", FAILED: " + load.errors()));
        servers.awaitQuiet();
        return run;
    }

    /** Returns the ratio of this series' server CPU time to that of another, for each round. */
    List<Double> cpuDividedBy(Series other) {
        return IntStream.range(0, runs.size())
                .mapToObj(i -> runs.get(i).serverCpuMicros() / other.runs.get(i).serverCpuMicros())
                .toList();
    }

    /** Compares the runs of this series with those of a peer, under the name of this series. */
    List<Comparison> beside(Series peer) {
        return compare(name, runs, peer.runs);
    }

    /** Returns the comparison rows for throughput, latency and CPU time. */
    static List<Comparison> compare(String name, List<Run> registry, List<Run> peer) {
        record Figure(String suffix, String unit, Better better, Function<Run, Double> value) {}
        return List.of(
                        new Figure("", "1/s", Better.MORE, run -> run.load().itemsPerSecond()),
                        new Figure(", p50", "ms", Better.LESS, run -> run.load().millisAt(50)),
                        new Figure(", p99", "ms", Better.LESS, run -> run.load().millisAt(99)),
                        new Figure(", CPU of the servers for each", "us", Better.LESS, Run::serverCpuMicros),
                        new Figure(", CPU of the generator for each", "us", Better.LESS, Run::generatorCpuMicros))
                .stream()
                .map(figure -> new Comparison(
                        name + figure.suffix(),
                        figure.unit(),
                        figure.better(),
                        registry.stream().map(figure.value()).toList(),
                        peer.stream().map(figure.value()).toList()))
                .toList();
    }
}
