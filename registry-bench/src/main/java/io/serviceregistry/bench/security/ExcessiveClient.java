package io.serviceregistry.bench.security;

import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.BackgroundThreads;
import io.serviceregistry.bench.load.Caller;
import io.serviceregistry.bench.report.Latency;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * A client that exceeds one limit of a node in the benchmark's own cluster, with a new connection for each call. Records the node's
 * responses and their latencies.
 */
final class ExcessiveClient implements Caller {
    private static final int PATIENCE_MILLIS = 35_000; // Longer than any request timeout of a node.
    private static final String SERVED = "HTTP/1.1 200";

    private final Excess excess;
    private final byte[] bytes;
    private final int port;
    private final Executor threads = Executors.newCachedThreadPool(BackgroundThreads.named("excess"));
    private final Queue<CompletableFuture<?>> attempts = new ConcurrentLinkedQueue<>();
    private final Map<String, Latency> answers = new ConcurrentHashMap<>();

    ExcessiveClient(Excess excess, RegistryCluster cluster, String node) {
        this.excess = excess;
        this.bytes = excess.bytes.get();
        this.port = excess.isGrpc() ? cluster.listens(node).get(0).getPort() : cluster.httpPort(node);
    }

    Traffic traffic() {
        return new Traffic(
                excess.name().toLowerCase(Locale.ROOT).replace('_', ' '),
                Collections.nCopies(Traffic.CALLERS, this),
                excess.perSecond);
    }

    @Override
    public void call(Completion completion) {
        CompletableFuture<?> attempt = CompletableFuture.runAsync(this::attempt, threads);
        attempts.add(attempt);
        CompletableFuture<?> awaited =
                excess == Excess.SLOW_HEADERS ? CompletableFuture.completedFuture(true) : attempt;
        var unused = awaited.whenCompleteAsync((done, failure) -> completion.succeeded(1), threads);
    }

    /** Waits for all attempts, and returns the count and maximum latency of each kind of response. */
    String answers() {
        attempts.forEach(CompletableFuture::join);
        return answers.values().stream()
                .map(Latency::figures)
                .map(answer -> "%s=%d within %.0f ms".formatted(answer.name(), answer.count(), answer.maxMillis()))
                .sorted()
                .collect(Collectors.joining(", ", "{", "}"));
    }

    private void attempt() {
        long beganNanos = System.nanoTime();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(PATIENCE_MILLIS);
            threads.execute(() -> send(socket));
            String answer = answer(new DataInputStream(socket.getInputStream()));
            answers.computeIfAbsent(answer, Latency::new).took(System.nanoTime() - beganNanos);
            if (answer.equals(SERVED)) {
                LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
            }
        } catch (IOException e) {
            throw new UncheckedIOException("failed to connect to the node", e);
        }
    }

    private void send(Socket socket) {
        try {
            socket.getOutputStream().write(bytes);
        } catch (IOException e) {
            // A node may close the connection before it has read all of a rejected request.
        }
    }

    private String answer(DataInputStream in) {
        try {
            if (excess.isGrpc()) {
                return Http2.refusal(in);
            }
            byte[] status = new byte[SERVED.length()];
            in.readFully(status);
            return new String(status, StandardCharsets.US_ASCII);
        } catch (SocketTimeoutException e) {
            return "NOT REFUSED";
        } catch (IOException e) {
            return "closed";
        }
    }
}
