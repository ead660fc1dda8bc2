package io.serviceregistry.bench.benchmark.fleet;

import io.serviceregistry.bench.benchmark.compare.LaunchedRegistryCluster;
import io.serviceregistry.bench.load.HttpClientConnection.HttpStatusException;
import io.serviceregistry.bench.load.HttpClientConnection.Request;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Registers an instance and sends its heartbeats over one HTTP connection. After a failure it moves to the next node, without growing
 * timeouts or delays, as simple clients do. Confined to the host's event loop, except for the volatile fields.
 */
final class HttpFleetClient implements FleetClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final long MAX_RETRY_DELAY_MILLIS = 1_000;

    private final FleetHost host;
    private final NodeHttpConnections connections;
    private final HeartbeatRequests requests;
    private final Runnable onExpired;
    private final AtomicLong renewals = new AtomicLong();
    private @Nullable Request heartbeat; // null while the instance is not registered
    private int failures;
    private volatile int node = -1;
    private volatile boolean closed;

    HttpFleetClient(FleetHost host, LaunchedRegistryCluster cluster, HeartbeatRequests requests, Runnable onExpired) {
        this.host = host;
        this.requests = requests;
        this.onExpired = onExpired;
        connections = new NodeHttpConnections(cluster, host.loop(), host::newSocket);
    }

    @Override
    public CompletableFuture<Void> start() {
        return CompletableFuture.runAsync(this::send, host.loop());
    }

    @Override
    public long renewals() {
        return renewals.get();
    }

    @Override
    public boolean isSynced() {
        return true;
    }

    @Override
    public int node() {
        return node;
    }

    @Override
    public void close() {
        closed = true;
    }

    private void send() {
        if (closed) {
            return;
        }
        int target = (host.index() + failures) % connections.size();
        long dueNanos = host.nowNanos() + TimeUnit.MILLISECONDS.toNanos(FleetClient.renewalDelayMillis());
        Request request = heartbeat == null ? requests.registration() : heartbeat;
        var unused = connections
                .send(target, request, TIMEOUT)
                .whenCompleteAsync(
                        (response, failure) -> {
                            if (failure == null) {
                                node = target;
                                onResponse(response.text());
                                host.schedule(heartbeat == null ? 0 : dueNanos - host.nowNanos(), this::send);
                            } else {
                                onFailure(failure);
                                host.scheduleMillis(
                                        ThreadLocalRandom.current().nextLong(MAX_RETRY_DELAY_MILLIS), this::send);
                            }
                        },
                        host.loop());
    }

    /** Handles a 2xx response. Only the REST API has a body in the response to a heartbeat. */
    private void onResponse(String body) {
        if (heartbeat == null) {
            heartbeat = requests.heartbeat().apply(body);
        } else if (body.isEmpty() || body.contains("RENEWAL_STATUS_RENEWED")) {
            renewals.incrementAndGet();
        } else if (body.contains("RENEWAL_STATUS_RECOVERED")) {
            renewals.incrementAndGet();
            onExpired.run();
        } else {
            // REPLACED is no expiry: a registration that had timed out was applied after its retry.
            heartbeat = null;
            if (body.contains("RENEWAL_STATUS_UNKNOWN")) {
                onExpired.run();
            }
        }
    }

    private void onFailure(Throwable failure) {
        node = -1;
        failures++;
        if (heartbeat != null && failure instanceof HttpStatusException rejected && rejected.status() == 404) {
            heartbeat = null;
            onExpired.run();
        }
    }
}
