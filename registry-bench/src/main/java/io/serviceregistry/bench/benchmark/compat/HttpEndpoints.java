package io.serviceregistry.bench.benchmark.compat;

import io.netty.channel.EventLoop;
import io.serviceregistry.bench.cluster.ProcessCpu;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.HttpClientConnection;
import io.serviceregistry.bench.load.HttpClientConnection.Request;
import io.serviceregistry.bench.load.LoadCaller;
import io.serviceregistry.testkit.ServerProcess;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** The server processes of one system under test and their HTTP ports, over which clients are spread evenly. */
record HttpEndpoints(List<ServerProcess> processes, List<Integer> ports, EventLoop loop) {
    /** Number of connections for writes; enough that no write waits for a connection. */
    static final int WRITERS = 64;

    private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);
    private static final long RETRY_NANOS = 200_000_000;

    static HttpEndpoints of(RegistryCluster cluster, EventLoop loop) {
        return new HttpEndpoints(
                cluster.ids().stream().map(cluster::process).toList(),
                cluster.ids().stream().map(cluster::httpPort).toList(),
                loop);
    }

    HttpClientConnection connect(int client) {
        return new HttpClientConnection(loop, ports.get(client % ports.size()), true);
    }

    /** Returns one caller per client. The callers share a counter from which they take the number of each request. */
    List<LoadCaller> callers(int clients, IntFunction<Request> requests) {
        AtomicInteger next = new AtomicInteger();
        return IntStream.range(0, clients)
                .mapToObj(this::connect)
                .<LoadCaller>map(connection -> done -> call(connection, requests.apply(next.getAndIncrement()), done))
                .toList();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // A failure is reported to the completion.
    private void call(HttpClientConnection connection, Request request, LoadCaller.Completion done) {
        connection
                .send(request)
                .whenCompleteAsync(
                        (response, failure) -> {
                            if (failure == null) {
                                done.onSuccess(1);
                            } else {
                                done.onFailure(failure.toString());
                            }
                        },
                        loop);
    }

    /**
     * Waits until every server accepts the first registration, then registers all instances. Blocks, and throws if a registration fails.
     */
    void populate(int instances, IntFunction<Request> registrations) {
        sendToEach(registrations.apply(0));
        List<CompletableFuture<?>> writers = IntStream.range(0, WRITERS)
                .<CompletableFuture<?>>mapToObj(writer -> {
                    HttpClientConnection connection = connect(writer);
                    CompletableFuture<?> sent = CompletableFuture.completedFuture("");
                    for (int i = writer; i < instances; i += WRITERS) {
                        int instance = i;
                        sent = sent.thenCompose(former -> connection.send(registrations.apply(instance)));
                    }
                    return sent;
                })
                .toList();
        writers.forEach(CompletableFuture::join);
    }

    /** Sends the request to each server, retrying until it succeeds. Blocks. */
    void sendToEach(Request request) {
        IntStream.range(0, ports.size()).forEach(server -> sendUntilSuccess(connect(server), request));
    }

    private void sendUntilSuccess(HttpClientConnection connection, Request request) {
        long deadline = System.nanoTime() + READY_TIMEOUT.toNanos();
        while (true) {
            try {
                connection.send(request).join();
                return;
            } catch (CompletionException e) {
                if (System.nanoTime() - deadline > 0 || !processes.stream().allMatch(ServerProcess::isAlive)) {
                    throw new IllegalStateException(
                            "request to " + request.path() + " failed on the ports " + ports, e);
                }
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    /** Waits for {@code delay}, then measures the CPU usage of each process for {@code time}, and returns it in percent of one core. */
    List<Double> cpuPercent(Duration delay, Duration time) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(delay.toNanos());
        long[] before = cpuMicros();
        TimeUnit.NANOSECONDS.sleep(time.toNanos());
        long[] after = cpuMicros();
        return IntStream.range(0, after.length)
                .mapToObj(i -> 100.0 * (after[i] - before[i]) / TimeUnit.MICROSECONDS.convert(time))
                .toList();
    }

    private long[] cpuMicros() {
        return processes.stream()
                .mapToLong(each -> ProcessCpu.micros(each.pid()))
                .toArray();
    }
}
