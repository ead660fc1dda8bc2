package io.serviceregistry.bench.benchmark.compare;

/**
 * The durations, repetitions and sizes of the benchmarks of {@code registry-bench compare}.
 *
 * @param rounds the number of paired runs per metric
 * @param firstWarmUpSeconds the warm-up before the first round of a metric
 * @param warmUpSeconds the warm-up before each run
 * @param measureSeconds the measurement period of each run
 * @param kills the number of leader kills per system
 * @param instances the number of instances when memory and restarts are measured
 * @param restarts the number of restarts of a follower, or of an aged cluster, per system
 * @param seed the random seed
 * @param further whether the registry is also compared with a new leader and a gRPC echo server
 * @param mixedLoadSeconds the duration of the mixed load; registrations are measured halfway through and after it
 * @param steadyLoadSeconds the duration of the load before the steady state is measured
 * @param sustainedWriteSeconds the duration of the registrations after that, during which the heap is sampled
 * @param historySeconds the period whose requests a cluster receives before its aged restart is measured
 */
record ComparisonSettings(
        int rounds,
        double firstWarmUpSeconds,
        double warmUpSeconds,
        double measureSeconds,
        int kills,
        int instances,
        int restarts,
        long seed,
        boolean further,
        double mixedLoadSeconds,
        double steadyLoadSeconds,
        double sustainedWriteSeconds,
        int historySeconds) {}
