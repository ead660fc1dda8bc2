package io.serviceregistry.bench.doors;

import io.serviceregistry.bench.load.HttpConnection;
import io.serviceregistry.bench.load.HttpConnection.Answer;
import io.serviceregistry.bench.load.HttpConnection.Request;
import io.serviceregistry.bench.load.LoadResult;
import io.serviceregistry.bench.load.OpenLoop;
import io.serviceregistry.bench.load.Phases;
import io.serviceregistry.bench.report.Latency;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/**
 * Simulates Consul clients that each watch the health of one service with blocking queries, first while instances change and then while
 * idle. Each change sets a tag that contains its send time, from which a client computes the propagation latency.
 */
final class ConsulLoad {
    private static final String TAG = "\"sent-at-";
    private static final int REST_FRACTION = 3;
    // Shorter than a poll's wait time, after which even a missed change would be returned.
    private static final Duration PATIENCE = Duration.ofSeconds(40);

    private final Fleet fleet;
    private final Servers servers;
    private final AtomicLongArray lastSentNanos; // indexed by service
    private final Latency told = new Latency("from a registration to a poll's answer");
    private final long beginNanos = System.nanoTime();
    private volatile long countsFromNanos = Long.MAX_VALUE;

    ConsulLoad(Fleet fleet, Servers servers) {
        this.fleet = fleet;
        this.servers = servers;
        this.lastSentNanos = new AtomicLongArray(fleet.services());
    }

    /** Runs the load and returns its results. The long polls continue until the servers stop. */
    Figures measure(ExecutorService threads) throws InterruptedException, ExecutionException {
        servers.populate(fleet.instances(), instance -> registration(instance, ""));
        List<Poller> pollers =
                IntStream.range(0, fleet.clients()).mapToObj(Poller::new).toList();
        for (Poller poller : pollers) {
            poller.begin();
        }
        Phases phases = fleet.phases();
        countsFromNanos = nowNanos() + phases.warmUp().toNanos();
        Future<LoadResult> changes = threads.submit(
                () -> OpenLoop.run(servers.callers(Servers.WRITERS, this::change), fleet.changesPerSecond(), phases));
        Figures figures = new Figures();
        figures.addCpu(servers.cpuPercent(phases.warmUp(), phases.measure()));
        figures.add("registration", changes.get());
        long deadline = nowNanos() + PATIENCE.toNanos();
        while (pollers.stream().anyMatch(Poller::isBehind) && nowNanos() < deadline) {
            TimeUnit.MILLISECONDS.sleep(50);
        }
        Duration rest = phases.measure().dividedBy(REST_FRACTION);
        figures.add("CPU while nothing changes, % of a core", Figures.sum(servers.cpuPercent(Duration.ZERO, rest)));
        Latency.Figures answers = told.figures();
        figures.add("changes told", (double) answers.count());
        figures.add(answers.name() + ", p50, ms", answers.p50Millis());
        figures.add(answers.name() + ", p99, ms", answers.p99Millis());
        pollers.stream()
                .map(Poller::trouble)
                .filter(what -> !what.isEmpty())
                .distinct()
                .forEach(figures::failed);
        return figures;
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
                .formatted(instance, fleet.service(instance), Fleet.host(instance), tags);
        return new Request("PUT", "/v1/agent/service/register", body);
    }

    private long nowNanos() {
        return System.nanoTime() - beginNanos;
    }

    private final class Poller {
        private final int service;
        private final HttpConnection connection;
        private volatile long seenNanos;
        private volatile String failure = "";

        Poller(int client) {
            service = client % fleet.services();
            connection = servers.connect(client);
        }

        void begin() throws InterruptedException, ExecutionException {
            follow(connection.send(poll("0")).get());
        }

        @SuppressWarnings("FutureReturnValueIgnored") // A failure is stored in the failure field.
        private void follow(Answer answer) {
            long now = nowNanos();
            String text = answer.text();
            int tag = text.indexOf(TAG);
            long sent = tag < 0 ? 0 : Long.parseLong(text, tag + TAG.length(), text.indexOf('"', tag + 1), 10);
            if (sent != seenNanos && sent >= countsFromNanos) {
                told.took(now - sent);
            }
            seenNanos = sent;
            connection
                    .send(poll(answer.headers().get("x-consul-index", "0")))
                    .thenAccept(this::follow)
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

        String trouble() {
            return isBehind() ? "a long poll did not receive the last change" : failure;
        }
    }
}
