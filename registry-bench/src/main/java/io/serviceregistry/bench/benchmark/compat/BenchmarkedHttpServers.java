package io.serviceregistry.bench.benchmark.compat;

import io.netty.channel.EventLoop;
import io.serviceregistry.bench.cluster.ProcessCpu;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.HttpClientConnection;
import io.serviceregistry.bench.load.HttpClientConnection.Request;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import io.serviceregistry.testkit.Polling;
import io.serviceregistry.testkit.ServerProcess;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** The server processes of one system under test and their HTTP ports, over which clients are spread evenly. */
record BenchmarkedHttpServers(List<ServerProcess> processes, List<Integer> ports, EventLoop loop) {
    /** Number of connections for writes; enough that no write waits for a connection. */
    static final int WRITERS = 64;

    static BenchmarkedHttpServers of(RegistryCluster cluster, EventLoop loop) {
        List<Integer> ports = cluster.ids().stream().map(cluster::httpPort).toList();
        return new BenchmarkedHttpServers(cluster.processes(), ports, loop);
    }

    HttpClientConnection connect(int client) {
        return new HttpClientConnection(loop, ports.get(client % ports.size()), true);
    }

    /** Returns one caller per client. {@code requests} maps the number of a call to its request. */
    List<SimulatedLoadClient> callers(int clients, IntFunction<Request> requests) {
        return IntStream.range(0, clients)
                .mapToObj(this::connect)
                .<SimulatedLoadClient>map(
                        connection -> call -> call.completeWith(connection.send(requests.apply((int) call.number()))))
                .toList();
    }

    /**
     * Waits until every server accepts the first registration, then registers all instances. Blocks, and throws if a registration fails.
     */
    void populate(int instances, IntFunction<Request> registrations) {
        sendToEach(registrations.apply(0));
        LoadDriver.preload(callers(WRITERS, registrations), instances);
    }

    /** Sends the request to each server, retrying until it succeeds. Blocks. */
    void sendToEach(Request request) {
        for (int server = 0; server < ports.size(); server++) {
            HttpClientConnection connection = connect(server);
            Runnable attempt = () -> {
                processes.forEach(ServerProcess::requireAlive);
                connection.send(request).join();
            };
            Polling.retry(
                    "send " + request.path(),
                    Polling.TIMEOUT,
                    Duration.ofMillis(200),
                    CompletionException.class,
                    attempt);
        }
    }

    /** Waits for {@code delay}, then measures the CPU usage of each process for {@code time}, and returns it in percent of one core. */
    List<Double> cpuPercent(Duration delay, Duration time) {
        Polling.sleep(delay);
        long[] before = ProcessCpu.micros(processes);
        Polling.sleep(time);
        long[] after = ProcessCpu.micros(processes);
        return IntStream.range(0, after.length)
                .mapToObj(i -> 100.0 * (after[i] - before[i]) / TimeUnit.MICROSECONDS.convert(time))
                .toList();
    }
}
