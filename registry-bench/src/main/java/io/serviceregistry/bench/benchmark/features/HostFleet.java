package io.serviceregistry.bench.benchmark.features;

import io.netty.channel.EventLoopGroup;
import io.serviceregistry.bench.load.BenchmarkInstanceData;
import io.serviceregistry.bench.load.HttpClientConnection;
import io.serviceregistry.bench.load.HttpClientConnection.HttpStatusException;
import io.serviceregistry.bench.load.HttpClientConnection.Request;
import io.serviceregistry.bench.load.HttpClientConnection.Response;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/**
 * A fleet that is registered through Consul's catalog, with tags, metadata and a check. Each host has five instances. A tenth of the
 * instances belong to one service, and the others to services of 15. Not thread-safe.
 */
final class HostFleet {
    static final int PER_HOST = 5;

    static final int PER_SERVICE = 15;

    /** A metadata value that every instance of the fleet has, and no other. */
    static final String COMMIT = "4f1c2a9be07d35a86c41f0d9b2e7a3c58d6b1e90";

    private static final int WRITERS = 64;
    private static final int MAX_ATTEMPTS = 20;

    /** A prime step, with which successive changes reach different services. */
    private static final long CHANGE_STEP = 7_919;

    private static final String REGISTRATION = """
            {"Node": "host-%1$d", "Address": "%2$s",
             "Service": {"ID": "%3$s", "Service": "%4$s", "Address": "%2$s", "Port": %5$d,
                         "Tags": ["prod", "traefik.enable=true", "urlprefix-/%4$s"],
                         "Meta": {"version": "1.%6$d", "team": "payments", "zone": "eu-%7$d", "management_port": "9090",
                                  "git_commit": "%8$s", "metrics_path": "/actuator/prometheus"}},
             "Check": {"CheckID": "service:%3$s", "Name": "Service '%4$s' check", "ServiceID": "%3$s", "Status": "passing",
                       "Output": "HTTP GET http://%2$s:%5$d/health: 200 OK"}}""";

    private final List<HttpClientConnection> writers;
    private long changes;
    private int size;

    HostFleet(EventLoopGroup loops, int port) {
        this.writers = Stream.generate(() -> new HttpClientConnection(loops.next(), port, false))
                .limit(WRITERS)
                .toList();
    }

    static String host(int number) {
        return BenchmarkInstanceData.address(number);
    }

    int size() {
        return size;
    }

    /** Registers further instances, and blocks until all are registered. */
    void growTo(int instances) {
        int first = size;
        List<SimulatedLoadClient> callers = writers.stream()
                .<SimulatedLoadClient>map(writer ->
                        call -> call.completeWith(send(writer, registration(first + call.number(), 0), MAX_ATTEMPTS)))
                .toList();
        LoadDriver.preload(callers, instances - first);
        size = instances;
    }

    /** Returns the number of services, not counting the large one. */
    int services() {
        return size * 9 / 10 / PER_SERVICE + 1;
    }

    /** Changes the metadata of one instance, and blocks until the change is applied. */
    Response change() {
        return change(changes * CHANGE_STEP % size);
    }

    /** Changes an instance of the large service. */
    Response changeLarge() {
        return change(0);
    }

    private Response change(long number) {
        return send(writers.get(0), registration(number, ++changes), MAX_ATTEMPTS)
                .join();
    }

    /** Repeats a registration that an overloaded node has not completed. */
    private static CompletableFuture<Response> send(HttpClientConnection writer, Request request, int attempts) {
        return writer.send(request).exceptionallyCompose(failure -> {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            return attempts > 1 && cause instanceof HttpStatusException error && error.status() >= 429
                    ? send(writer, request, attempts - 1)
                    : CompletableFuture.failedFuture(failure);
        });
    }

    private static Request registration(long number, long version) {
        int host = (int) (number / PER_HOST);
        String service = number % 10 == 0 ? "large" : "service-" + (number - number / 10) / PER_SERVICE;
        String body = String.format(
                Locale.ROOT,
                REGISTRATION,
                host,
                host(host),
                service + '-' + number,
                service,
                8080 + number % PER_HOST,
                version,
                host % 3,
                COMMIT);
        return new Request("PUT", "/v1/catalog/register", body);
    }
}
