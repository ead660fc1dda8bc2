package io.serviceregistry.node.peer;

import io.serviceregistry.node.api.cluster.PeerStatusSource;
import io.serviceregistry.proto.v1.StatusResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Limits the status requests to each member, because every client of a fleet lists the members, and those requests would delay forwarded
 * renewals. A caller shares only a request that has not been sent yet, so no status is older than its call. Thread-safe.
 */
public final class CoalescedPeerStatus implements PeerStatusSource {

    static final Duration MIN_INTERVAL = Duration.ofMillis(200);

    private final PeerStatusSource peers;
    private final ScheduledExecutorService timer;
    private final Executor responses;

    /** The callers that wait for the next request. A member has an entry for one interval after each request. Guarded by this. */
    private final Map<String, List<CompletableFuture<StatusResponse>>> waiting = new HashMap<>();

    public CoalescedPeerStatus(PeerStatusSource peers, ScheduledExecutorService timer, Executor responses) {
        this.peers = peers;
        this.timer = timer;
        this.responses = responses;
    }

    /** All callers must pass the same timeout, which starts when the request is sent. */
    @Override
    public CompletableFuture<StatusResponse> statusOf(String nodeId, Duration timeout) {
        synchronized (this) {
            var callers = waiting.putIfAbsent(nodeId, new ArrayList<>());
            if (callers != null) {
                CompletableFuture<StatusResponse> status = new CompletableFuture<>();
                callers.add(status);
                return status;
            }
        }
        return send(nodeId, timeout);
    }

    private CompletableFuture<StatusResponse> send(String nodeId, Duration timeout) {
        var unused = timer.schedule(() -> endInterval(nodeId, timeout), MIN_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
        return peers.statusOf(nodeId, timeout);
    }

    private void endInterval(String nodeId, Duration timeout) {
        List<CompletableFuture<StatusResponse>> callers;
        synchronized (this) {
            callers = Objects.requireNonNull(waiting.remove(nodeId));
            if (callers.isEmpty()) {
                return;
            }
            waiting.put(nodeId, new ArrayList<>());
        }
        var unused = send(nodeId, timeout)
                .whenCompleteAsync(
                        (status, failure) -> callers.forEach(caller -> {
                            if (failure == null) {
                                caller.complete(status);
                            } else {
                                caller.completeExceptionally(failure);
                            }
                        }),
                        responses);
    }
}
