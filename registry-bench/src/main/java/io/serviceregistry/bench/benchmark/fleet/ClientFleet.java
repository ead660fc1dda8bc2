package io.serviceregistry.bench.benchmark.fleet;

import io.serviceregistry.bench.load.DaemonThreadFactories;
import io.serviceregistry.testkit.Polling;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.IntStream;

/** The clients of one run and the threads that they share. Used by the thread that drives the benchmark. */
final class ClientFleet implements AutoCloseable {
    /** The number of source addresses in 127.1.0.0/16. */
    static final int MAX_CLIENTS = 65_536;

    /** Limits the starts that wait on the event loops. Otherwise calls would time out before the generator had sent them. */
    private static final int MAX_QUEUED_STARTS = 20;

    private static final int CLOSING_THREADS = 64;

    private final FleetThreads threads;
    private final List<FleetClient> clients;
    private final long[] renewalsAtMark;

    ClientFleet(int size, int threadCount, Function<FleetHost, FleetClient> factory) {
        threads = new FleetThreads(threadCount);
        clients =
                IntStream.range(0, size).mapToObj(threads::newHost).map(factory).toList();
        renewalsAtMark = new long[size];
    }

    /** Starts the clients at even intervals. Takes longer than {@code ramp} if the generator cannot keep up. */
    void start(Duration ramp) {
        long startNanos = System.nanoTime();
        Deque<CompletableFuture<Void>> queued = new ArrayDeque<>();
        for (int i = 0; i < size(); i++) {
            Polling.sleepUntil(startNanos + ramp.toNanos() / size() * i);
            queued.add(clients.get(i).start());
            if (queued.size() == MAX_QUEUED_STARTS) {
                queued.remove().join();
            }
        }
        queued.forEach(CompletableFuture::join);
    }

    int size() {
        return clients.size();
    }

    /** Makes {@link #renewed} disregard all renewals so far. */
    void mark() {
        Arrays.setAll(renewalsAtMark, index -> clients.get(index).renewals());
    }

    /** Returns the number of clients that have renewed since the last {@link #mark}. */
    long renewed() {
        return IntStream.range(0, size())
                .filter(index -> clients.get(index).renewals() > renewalsAtMark[index])
                .count();
    }

    long synced() {
        return clients.stream().filter(FleetClient::isSynced).count();
    }

    boolean isRecovered() {
        return renewed() == size() && clients.stream().allMatch(FleetClient::isSynced);
    }

    long clientsOf(int node) {
        return clients.stream().filter(client -> client.node() == node).count();
    }

    FleetThreads threads() {
        return threads;
    }

    /** Closes many clients at a time, because each waits for its event loop several times. */
    @Override
    public void close() {
        ExecutorService closing = Executors.newFixedThreadPool(CLOSING_THREADS, DaemonThreadFactories.named("close"));
        try {
            clients.stream()
                    .map(client -> CompletableFuture.runAsync(client::close, closing))
                    .toList()
                    .forEach(CompletableFuture::join);
        } finally {
            closing.shutdown();
            threads.close();
        }
    }
}
