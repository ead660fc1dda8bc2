package io.serviceregistry.bench.benchmark.scaling;

import io.serviceregistry.bench.benchmark.scaling.ScalingOperation.Sample;
import io.serviceregistry.bench.benchmark.scaling.ScalingOperation.Unit;
import io.serviceregistry.bench.load.HttpClientConnection;
import io.serviceregistry.bench.load.HttpClientConnection.Request;
import io.serviceregistry.bench.load.HttpClientConnection.Response;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.testkit.Unchecked;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * The operations of the benchmark that use HTTP. Each read follows a change of some other instance. Not thread-safe.
 *
 * @param connections accept compressed responses; at least {@link #HOSTS} of them
 * @param cpuMicros returns the CPU time of the node so far
 * @param duration the minimum duration of a measurement that repeats a call
 */
record DailyOperations(
        HostFleet fleet, List<HttpClientConnection> connections, LongSupplier cpuMicros, Duration duration) {
    /** The number of hosts that are drained at once. */
    static final int HOSTS = 50;

    private static final int CHANGES_PER_SECOND = 5;
    private static final int SCRAPERS = 6;

    /** The number of Eureka applications that are read after each change, so that the cost of the change does not hide theirs. */
    private static final int APPLICATIONS = 20;

    /** The time that large requests get to reach the node before the small one that may wait behind them. */
    private static final int HEAD_START_MILLIS = 30;

    private static final String ALL_CHECKS = "/v1/health/state/any";
    private static final String TARGETS = "/prometheus/sd";

    /** Registers the Eureka applications, and returns the operations in the order in which they must run. */
    List<ScalingOperation> prepare() {
        IntStream.range(0, APPLICATIONS).forEach(this::registerApplication);
        return List.of(
                new ScalingOperation(
                        "five changes a second",
                        Unit.CPU_PER_SECOND,
                        true,
                        () -> whileChanging(() -> sleep(duration.toMillis()))),
                new ScalingOperation(
                        "and a watcher of catalog/nodes", Unit.CPU_PER_SECOND, true, () -> watch("/v1/catalog/nodes")),
                new ScalingOperation(
                        "and a watcher of state/critical",
                        Unit.CPU_PER_SECOND,
                        true,
                        () -> watch("/v1/health/state/critical")),
                new ScalingOperation("state/any", Unit.CPU_PER_CALL, true, () -> read(1, any -> ALL_CHECKS)),
                new ScalingOperation("state/any, with gzip", Unit.KILOBYTES, false, () -> transfer(ALL_CHECKS)),
                new ScalingOperation(TARGETS, Unit.CPU_PER_CALL, true, () -> read(1, any -> TARGETS)),
                new ScalingOperation(
                        "/metrics behind " + TARGETS, Unit.WAIT, true, () -> waitBehind(TARGETS, SCRAPERS, "/metrics")),
                new ScalingOperation(
                        "Eureka application",
                        Unit.CPU_PER_CALL,
                        true,
                        () -> read(APPLICATIONS, app -> "/eureka/apps/APP-" + app)),
                new ScalingOperation(
                        "Eureka VIP",
                        Unit.CPU_PER_CALL,
                        true,
                        () -> read(APPLICATIONS, app -> "/eureka/vips/vip-" + app)),
                new ScalingOperation(
                        "Eureka VIP behind the first full list",
                        Unit.WAIT,
                        false,
                        () -> waitBehind("/eureka/apps", 1, "/eureka/vips/vip-0")),
                new ScalingOperation("drain hosts at once", Unit.CPU_ONCE, true, this::drainHosts));
    }

    private Sample watch(String path) {
        Response first = get(0, path).join();
        return whileChanging(() -> {
            Response last = first;
            long endNanos = System.nanoTime() + duration.toNanos();
            for (long left = duration.toMillis(); left > 0; left = (endNanos - System.nanoTime()) / 1_000_000) {
                last = get(0, path + "?index=" + last.headers().get("x-consul-index") + "&wait=" + left + "ms")
                        .join();
            }
        });
    }

    private Sample whileChanging(Runnable work) {
        try (LoadDriver changing = fleet.keepChanging(CHANGES_PER_SECOND)) {
            long beforeMicros = cpuMicros.getAsLong();
            long startNanos = System.nanoTime();
            work.run();
            double seconds = (System.nanoTime() - startNanos) / 1e9;
            return new Sample((cpuMicros.getAsLong() - beforeMicros) / 1e3 / seconds, 0);
        }
    }

    private Sample read(int paths, IntFunction<String> path) {
        long beforeMicros = cpuMicros.getAsLong();
        long endNanos = System.nanoTime() + duration.toNanos();
        int reads = 0;
        Response last;
        do {
            if (reads % paths == 0) {
                fleet.change();
            }
            last = get(0, path.apply(reads++ % paths)).join();
        } while (System.nanoTime() - endNanos < 0);
        return new Sample(
                (cpuMicros.getAsLong() - beforeMicros) / 1e3 / reads,
                last.text().length());
    }

    private Sample transfer(String path) {
        Response response = get(0, path).join();
        return new Sample(response.body().length / 1e3, response.text().length());
    }

    private Sample waitBehind(String large, int callers, String small) {
        fleet.change();
        List<CompletableFuture<Response>> ahead =
                IntStream.rangeClosed(1, callers).mapToObj(i -> get(i, large)).toList();
        sleep(HEAD_START_MILLIS);
        long startNanos = System.nanoTime();
        CompletableFuture<Response> response = get(0, small);
        int rejected = countFailures(List.of(response));
        double waitMillis = (System.nanoTime() - startNanos) / 1e6;
        return new Sample(
                waitMillis, rejected > 0 ? 0 : response.join().text().length(), rejected + countFailures(ahead));
    }

    private Sample drainHosts() {
        long beforeMicros = cpuMicros.getAsLong();
        int rejected =
                postToHosts("drain", ", \"status\": \"draining\", \"reason\": \"patch\", \"if_available\": true");
        double cpuMillis = (cpuMicros.getAsLong() - beforeMicros) / 1e3;
        return new Sample(cpuMillis, 0, Math.max(rejected, postToHosts("undrain", "")));
    }

    /** Returns the number of rejected requests. Takes hosts from all over the fleet, so that no service loses all its instances. */
    private int postToHosts(String verb, String fields) {
        int all = fleet.size() / HostFleet.PER_HOST;
        int hosts = Math.min(HOSTS, all / 4);
        return countFailures(IntStream.range(0, hosts)
                .mapToObj(i -> connections
                        .get(i)
                        .send(new Request(
                                "POST",
                                "/v1/overrides:" + verb,
                                "{\"group\": {\"all_namespaces\": true, \"host\": \""
                                        + HostFleet.host(i * (all / hosts)) + "\"}" + fields + '}')))
                .toList());
    }

    private void registerApplication(int number) {
        String instance = """
                {"instance": {"instanceId": "a", "app": "APP-%1$s", "hostName": "app.example", "ipAddr": "192.0.2.1", "status": "UP",
                 "port": {"$": 8080, "@enabled": "true"}, "vipAddress": "vip-%1$s", "leaseInfo": {"durationInSecs": 3600},
                 "dataCenterInfo": {"@class": "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo", "name": "MyOwn"}}}""";
        connections
                .get(0)
                .send(new Request("POST", "/eureka/apps/APP-" + number, instance.formatted(number)))
                .join();
    }

    private CompletableFuture<Response> get(int connection, String path) {
        return connections.get(connection).send(new Request("GET", path, ""));
    }

    private static int countFailures(List<CompletableFuture<Response>> responses) {
        return responses.stream()
                .mapToInt(each -> each.handle((response, failure) -> failure == null ? 0 : 1)
                        .join())
                .sum();
    }

    static void sleep(long millis) {
        Unchecked.run(() -> Thread.sleep(millis));
    }
}
