package io.serviceregistry.node.health;

import io.serviceregistry.checks.ProbeResult;
import io.serviceregistry.checks.ProbeStatus;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.health.HealthCheckCounters.ConfirmationResult;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which nodes can run health checks, and requests them to confirm failures. Confined to the health check thread, which also
 * completes its futures.
 */
final class HealthCheckerTracker {
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);
    /** Added to the probe timeout of a confirmation request, because the probe is queued if thousands of others hang. */
    private static final Duration QUEUE_ALLOWANCE = Duration.ofMinutes(1);

    private final String self;
    private final ClusterTopology cluster;
    private final HealthCheckPeerClient peers;
    private final ProbeAddressFilter rules;
    private final HealthCheckCounters counts;
    private final Executor thread;
    private final Map<String, OpenConfirmations> requests = new HashMap<>();
    private HealthCheckAssignment assignment = HealthCheckAssignment.NONE;
    private boolean polling;

    HealthCheckerTracker(
            String self,
            ClusterTopology cluster,
            HealthCheckPeerClient peers,
            ProbeAddressFilter rules,
            HealthCheckCounters counts,
            Executor thread) {
        this.self = self;
        this.cluster = cluster;
        this.peers = peers;
        this.rules = rules;
        this.counts = counts;
        this.thread = thread;
    }

    HealthCheckAssignment assignment() {
        return assignment;
    }

    /** Polls all members for whether they can run health checks, unless a poll is already in progress. */
    void pollMembers(HealthCheckerNodeStatus own, Runnable ifChanged) {
        if (polling) {
            return;
        }
        Map<String, HealthCheckerNodeStatus> statuses = new ConcurrentHashMap<>();
        CompletableFuture<?>[] calls = cluster.members().stream()
                .map(ClusterMember::id)
                .map(id -> (id.equals(self)
                                ? CompletableFuture.completedFuture(own)
                                : peers.checkerStatus(id, STATUS_TIMEOUT))
                        .thenAccept(status -> statuses.put(id, status)))
                .toArray(CompletableFuture<?>[]::new);
        polling = true;
        var unused = CompletableFuture.allOf(calls)
                .whenComplete((all, failure) -> thread.execute(() -> onStatuses(statuses, ifChanged)));
    }

    private void onStatuses(Map<String, HealthCheckerNodeStatus> statuses, Runnable ifChanged) {
        polling = false;
        Map<String, String> zones = new HashMap<>();
        statuses.forEach((id, status) -> {
            rules.updateAddresses(id, status.addresses());
            if (status.serving()) {
                zones.put(id, status.zone());
            }
        });
        if (zones.equals(assignment.zones())) {
            return;
        }
        assignment = new HealthCheckAssignment(zones);
        requests.forEach((node, open) -> {
            if (!assignment.has(node)) {
                open.cancelAll(); // retried on another node
            }
        });
        requests.keySet().retainAll(zones.keySet());
        ifChanged.run();
    }

    /** Requests another node to confirm a failed health check. Only a single-node cluster accepts its own result instead. */
    CompletableFuture<ProbeResult> confirm(
            HealthCheckDefinition check, long fingerprint, ProbeResult own, boolean urgent) {
        if (cluster.members().stream().allMatch(member -> member.id().equals(self))) {
            return CompletableFuture.completedFuture(own);
        }
        return assignment
                .findConfirmingNode(self, check)
                .flatMap(confirmer -> requestProbe(confirmer, check, fingerprint, urgent))
                .orElseGet(() -> CompletableFuture.failedFuture(
                        new RejectedExecutionException("no node is available to confirm the result")))
                .whenComplete((second, failure) ->
                        counts.confirmations(classify(second)).increment());
    }

    private Optional<CompletableFuture<ProbeResult>> requestProbe(
            String confirmer, HealthCheckDefinition check, long fingerprint, boolean urgent) {
        OpenConfirmations open = requests.computeIfAbsent(confirmer, first -> new OpenConfirmations());
        ServiceKey service = check.key().service();
        if (!open.hasRoom(service, urgent)) {
            return Optional.empty();
        }
        Duration timeout = check.schedule().timeout().plus(QUEUE_ALLOWANCE);
        CompletableFuture<ProbeResult> request = peers.confirm(confirmer, check.key(), fingerprint, timeout);
        open.add(service, request);
        return Optional.of(request.whenCompleteAsync((second, failure) -> open.remove(service, request), thread));
    }

    private static ConfirmationResult classify(@Nullable ProbeResult second) {
        if (second == null) {
            return ConfirmationResult.UNANSWERED;
        }
        return second.health() == ProbeStatus.CRITICAL ? ConfirmationResult.CONFIRMED : ConfirmationResult.OVERRULED;
    }
}
