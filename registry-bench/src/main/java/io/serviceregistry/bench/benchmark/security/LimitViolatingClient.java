package io.serviceregistry.bench.benchmark.security;

import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.DaemonThreadFactories;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import io.serviceregistry.bench.report.LatencyHistogram;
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
final class LimitViolatingClient implements SimulatedLoadClient {
    private static final int READ_TIMEOUT_MILLIS = 35_000; // Longer than any request timeout of a node.
    private static final String SERVED = "HTTP/1.1 200";

    private final PortLimitViolation violation;
    private final byte[] bytes;
    private final int port;
    private final Executor threads = Executors.newCachedThreadPool(DaemonThreadFactories.named("excess"));
    private final Queue<CompletableFuture<?>> attempts = new ConcurrentLinkedQueue<>();
    private final Map<String, LatencyHistogram> responses = new ConcurrentHashMap<>();

    LimitViolatingClient(PortLimitViolation violation, RegistryCluster cluster, String node) {
        this.violation = violation;
        this.bytes = violation.bytes.get();
        this.port = violation.isGrpc() ? cluster.listenAddresses(node).get(0).getPort() : cluster.httpPort(node);
    }

    OpenLoopCallerGroup traffic() {
        String name = violation.name().toLowerCase(Locale.ROOT).replace('_', ' ');
        return new OpenLoopCallerGroup(
                name, Collections.nCopies(OpenLoopCallerGroup.CALLERS, this), violation.perSecond);
    }

    @Override
    public void call(Completion completion) {
        CompletableFuture<?> attempt = CompletableFuture.runAsync(this::attempt, threads);
        attempts.add(attempt);
        CompletableFuture<?> awaited =
                violation == PortLimitViolation.SLOW_HEADERS ? CompletableFuture.completedFuture(true) : attempt;
        var unused = awaited.whenCompleteAsync((done, failure) -> completion.onSuccess(1), threads);
    }

    /** Waits for all attempts, and returns the count and maximum latency of each kind of response. */
    String responses() {
        attempts.forEach(CompletableFuture::join);
        return responses.values().stream()
                .map(LatencyHistogram::summary)
                .map(response -> String.format(
                        Locale.ROOT, "%s=%d within %.0f ms", response.name(), response.count(), response.maxMillis()))
                .sorted()
                .collect(Collectors.joining(", ", "{", "}"));
    }

    private void attempt() {
        long startNanos = System.nanoTime();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(READ_TIMEOUT_MILLIS);
            threads.execute(() -> send(socket));
            String response = response(new DataInputStream(socket.getInputStream()));
            responses.computeIfAbsent(response, LatencyHistogram::new).record(System.nanoTime() - startNanos);
            if (response.equals(SERVED)) {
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

    private String response(DataInputStream in) {
        try {
            if (violation.isGrpc()) {
                return RawHttp2Frames.readErrorCode(in);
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
