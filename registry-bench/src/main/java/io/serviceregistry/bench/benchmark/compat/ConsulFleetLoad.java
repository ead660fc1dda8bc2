package io.serviceregistry.bench.benchmark.compat;

import io.serviceregistry.bench.load.BenchmarkInstanceData;
import io.serviceregistry.bench.load.HttpClientConnection;
import io.serviceregistry.bench.load.HttpClientConnection.Request;
import io.serviceregistry.bench.load.HttpClientConnection.Response;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.LoadPhases;
import io.serviceregistry.bench.load.LoadResult;
import io.serviceregistry.bench.report.LatencyHistogram;
import io.serviceregistry.testkit.Polling;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/**
 * Simulates Consul clients that each watch the health of one service with blocking queries, first while instances change and then while
 * idle. Each change sets a tag that contains its send time, from which a client computes the propagation latency.
 */
final class ConsulFleetLoad {
    private static final String TAG = "\"sent-at-";
    private static final int IDLE_FRACTION = 3;
    // Shorter than a poll's wait time, after which even a missed change would be returned.
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(40);

    private final SimulatedFleetSettings fleet;
    private final BenchmarkedHttpServers servers;
    private final AtomicLongArray lastSentNanos; // indexed by service
    private final LatencyHistogram propagation = new LatencyHistogram("from a registration to a poll's answer");
    private final long startNanos = System.nanoTime();
    private volatile long measureFromNanos = Long.MAX_VALUE;

    ConsulFleetLoad(SimulatedFleetSettings fleet, BenchmarkedHttpServers servers) {
        this.fleet = fleet;
        this.servers = servers;
        this.lastSentNanos = new AtomicLongArray(fleet.services());
    }

    /** Runs the load and returns its results. The long polls continue until the servers stop. */
    SimulatedFleetResults measure() {
        servers.populate(fleet.instances(), instance -> registration(instance, ""));
        List<Poller> pollers =
                IntStream.range(0, fleet.clients()).mapToObj(Poller::new).toList();
        pollers.forEach(Poller::start);
        LoadPhases phases = fleet.phases();
        measureFromNanos = nowNanos() + phases.warmUp().toNanos();
        CompletableFuture<LoadResult> changes = LoadDriver.start(
                servers.callers(BenchmarkedHttpServers.WRITERS, this::change), fleet.changesPerSecond(), phases);
        SimulatedFleetResults results = new SimulatedFleetResults();
        results.addCpu(servers.cpuPercent(phases.warmUp(), phases.measure()));
        results.add("registration", changes.join());
        Polling.until(CATCH_UP_TIMEOUT, () -> pollers.stream().noneMatch(Poller::isBehind));
        Duration idle = phases.measure().dividedBy(IDLE_FRACTION);
        List<Double> idleCpu = servers.cpuPercent(Duration.ZERO, idle);
        results.add("CPU while nothing changes, % of a core", SimulatedFleetResults.sum(idleCpu));
        LatencyHistogram.Summary summary = propagation.summary();
        results.add("changes told", (double) summary.count());
        results.add(summary.name() + ", p50, ms", summary.p50Millis());
        results.add(summary.name() + ", p99, ms", summary.p99Millis());
        pollers.stream()
                .map(Poller::error)
                .filter(message -> !message.isEmpty())
                .distinct()
                .forEach(results::addFailure);
        return results;
    }

    /** Returns a request that changes the first instance of a service, chosen round-robin. */
    private Request change(int number) {
        int service = number % fleet.services();
        long now = nowNanos();
        lastSentNanos.set(service, now);
        return registration(service, TAG + now + '"');
    }

    private Request registration(int instance, String tags) {
        String body = "{\"ID\": \"i-%s\", \"Name\": \"%s\", \"Address\": \"%s\", \"Port\": 8080, \"Tags\": [%s]}"
                .formatted(instance, fleet.service(instance), BenchmarkInstanceData.address(instance), tags);
        return new Request("PUT", "/v1/agent/service/register", body);
    }

    private long nowNanos() {
        return System.nanoTime() - startNanos;
    }

    private final class Poller {
        private final int service;
        private final HttpClientConnection connection;
        private volatile long seenNanos;
        private volatile String failure = "";

        Poller(int client) {
            service = client % fleet.services();
            connection = servers.connect(client);
        }

        void start() {
            onResponse(connection.send(poll("0")).join());
        }

        @SuppressWarnings("FutureReturnValueIgnored") // A failure is stored in the failure field.
        private void onResponse(Response response) {
            long now = nowNanos();
            String text = response.text();
            int tag = text.indexOf(TAG);
            long sent = tag < 0 ? 0 : Long.parseLong(text, tag + TAG.length(), text.indexOf('"', tag + 1), 10);
            if (sent != seenNanos && sent >= measureFromNanos) {
                propagation.record(now - sent);
            }
            seenNanos = sent;
            connection
                    .send(poll(response.headers().get("x-consul-index", "0")))
                    .thenAccept(this::onResponse)
                    .whenComplete((unused, cause) -> {
                        if (cause != null) {
                            failure = "a long poll failed: " + cause.getMessage();
                        }
                    });
        }

        private Request poll(String index) {
            String query = "?passing=true&wait=55s&index=" + index;
            return new Request("GET", "/v1/health/service/" + fleet.service(service) + query, "");
        }

        boolean isBehind() {
            return failure.isEmpty() && seenNanos != lastSentNanos.get(service);
        }

        String error() {
            return isBehind() ? "a long poll did not receive the last change" : failure;
        }
    }
}
