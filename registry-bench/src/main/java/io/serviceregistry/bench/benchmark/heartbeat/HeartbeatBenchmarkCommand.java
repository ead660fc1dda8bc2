package io.serviceregistry.bench.benchmark.heartbeat;

import io.serviceregistry.bench.benchmark.BenchmarkCommand;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.bench.load.GrpcErrorDetailsReader;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import io.serviceregistry.bench.report.ResultTable;
import io.serviceregistry.testkit.Polling;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code registry-bench heartbeats}: measures the longest gap between successful renewals during each heavy workload. */
@Command(
        name = "heartbeats",
        description = {
            "Fills the catalog and the key-value store of a cluster with default limits, runs heavy workloads, and reports the longest gap between successful renewals during each.",
            "Exits with 1 if a gap exceeds one second."
        })
public final class HeartbeatBenchmarkCommand extends BenchmarkCommand {
    private static final Duration MAX_GAP = Duration.ofSeconds(1);

    /** The time for which a measurement continues after its workload, because followers apply the last command later. */
    private static final Duration SETTLE_TIME = Duration.ofSeconds(1);

    @Option(names = "--nodes", description = "Number of nodes.")
    private int nodes = 3;

    @Option(names = "--instances", description = "Number of instances.")
    private int instances = 100_000;

    @Option(names = "--seconds", description = "Duration of each repeating workload.")
    private int seconds = 6;

    private final ResultTable table = new ResultTable("workload", "longest gap (ms)", "outcomes");
    private boolean passed = true;

    @Override
    public Integer call() {
        require(nodes >= 1 && instances >= 1 && seconds >= 1, "--nodes, --instances and --seconds must be at least 1");
        print(environment().text());
        println("nodes: %s, instances: %s, keys: %s"
                .formatted(nodes, instances, HeavyRequests.KEY_BATCHES * HeavyRequests.KEYS_PER_BATCH));
        RegistryCluster cluster = newCluster(nodes, node(), "").withKeyValueStore();
        return runOn(cluster, () -> {
            try (GrpcChannels channels = new GrpcChannels(cluster.addresses(), 1)) {
                HeavyRequests requests = new HeavyRequests(channels, instances);
                sendAll(500, instances, requests::register);
                sendAll(50, HeavyRequests.SESSIONS, requests::openSession);
                try (RenewalGapProbe probe = new RenewalGapProbe(cluster.addresses(), requests.firstLease())) {
                    runWorkloads(requests, probe);
                } finally {
                    print(table);
                }
            }
            return passed;
        });
    }

    private void runWorkloads(HeavyRequests requests, RenewalGapProbe probe) {
        Polling.sleep(SETTLE_TIME);
        probe.takeLongestGap(); // includes the time to connect
        report(
                probe,
                "fill the key store",
                sendAll(8, HeavyRequests.KEY_BATCHES, number -> requests.writeKeys(number, true)));
        Polling.sleep(Duration.ofSeconds(seconds));
        report(probe, "none", Map.of());
        report(probe, "write values of 512 KiB", repeat(6, requests::writeLargestValue));
        report(probe, "list keys", repeat(12, requests::listKeys));
        report(probe, "rejected deletions of all keys", repeat(60, requests::deleteKeysAndFail));
        report(probe, "renew 10,000 leases per request", repeat(60, requests::renewMany));
        report(probe, "drain and undrain 50 hosts at once", repeat(50, requests::drainHost));
        report(probe, "override a service with half of the instances", repeat(12, requests::overrideService));
        report(probe, "override a zone with all instances", repeat(12, requests::overrideZone));
        report(
                probe,
                "close sessions with 100 keys each",
                sendAll(HeavyRequests.SESSIONS, HeavyRequests.SESSIONS, requests::closeSession));
        report(
                probe,
                "refill the key store",
                sendAll(8, 2 * HeavyRequests.SESSIONS, number -> requests.writeKeys(number, false)));
        report(probe, "delete all keys", sendAll(1, 1, requests::deleteKeys));
    }

    private void report(RenewalGapProbe probe, String workload, Map<String, Long> outcomes) {
        Polling.sleep(SETTLE_TIME);
        Duration gap = probe.takeLongestGap();
        passed &= gap.compareTo(MAX_GAP) <= 0;
        table.row(
                workload,
                gap.toMillis(),
                outcomes.entrySet().stream()
                        .map(count -> count.getValue() + " " + count.getKey())
                        .collect(Collectors.joining(", ")));
    }

    /** Sends a number of requests, all of which must succeed. */
    private static Map<String, Long> sendAll(int callers, long count, IntFunction<CompletableFuture<?>> request) {
        LoadDriver.preload(SimulatedLoadClient.copies(callers, call -> request.apply((int) call.number())), count);
        return Map.of("OK", count);
    }

    /** Lets each caller send one request after another for the duration of a workload, and counts the outcomes. */
    private Map<String, Long> repeat(int callers, IntFunction<CompletableFuture<?>> request) {
        Map<String, Long> outcomes = new ConcurrentSkipListMap<>();
        Semaphore idle = new Semaphore(callers);
        long endNanos = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
        for (int number = 0; System.nanoTime() - endNanos < 0; number++) {
            idle.acquireUninterruptibly();
            var unused = request.apply(number).whenComplete((response, failure) -> {
                outcomes.merge(failure == null ? "OK" : GrpcErrorDetailsReader.reason(failure), 1L, Long::sum);
                idle.release();
            });
        }
        idle.acquireUninterruptibly(callers);
        return outcomes;
    }
}
