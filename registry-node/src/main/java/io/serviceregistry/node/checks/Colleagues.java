package io.serviceregistry.node.checks;

import io.serviceregistry.checks.CheckEngine;
import io.serviceregistry.checks.Finding;
import io.serviceregistry.checks.Health;
import io.serviceregistry.node.config.Cluster;
import io.serviceregistry.node.config.Member;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which nodes can run health checks, and requests them to confirm failures. Confined to the health check thread, which also
 * completes its futures.
 */
final class Colleagues {
    /** Maximum concurrent confirmation requests per node; more would only queue there. Checks that are already critical get half. */
    private static final int MAX_QUESTIONS_TO_A_NODE = CheckEngine.MAX_UNDER_WAY;

    private static final Duration PULSE_WITHIN = Duration.ofSeconds(2);
    /** Added to the probe timeout of a confirmation request, because the probe is queued if thousands of others hang. */
    private static final Duration TURN_WITHIN = Duration.ofMinutes(1);

    private final String self;
    private final Cluster cluster;
    private final CheckerPeers peers;
    private final TargetRules rules;
    private final CheckCounts counts;
    private final Executor thread;
    private final Map<String, Set<CompletableFuture<Finding>>> questions = new HashMap<>();
    private Checkers checkers = Checkers.NONE;
    private boolean calling;

    Colleagues(
            String self, Cluster cluster, CheckerPeers peers, TargetRules rules, CheckCounts counts, Executor thread) {
        this.self = self;
        this.cluster = cluster;
        this.peers = peers;
        this.rules = rules;
        this.counts = counts;
        this.thread = thread;
    }

    Checkers checkers() {
        return checkers;
    }

    /** Polls all members for whether they can run health checks, unless a poll is already in progress. */
    void callTheRoll(Pulse own, Runnable ifChanged) {
        if (calling) {
            return;
        }
        Map<String, Pulse> pulses = new ConcurrentHashMap<>();
        CompletableFuture<?>[] calls = cluster.members().stream()
                .map(Member::id)
                .map(id -> (id.equals(self) ? CompletableFuture.completedFuture(own) : peers.pulse(id, PULSE_WITHIN))
                        .thenAccept(pulse -> pulses.put(id, pulse)))
                .toArray(CompletableFuture<?>[]::new);
        calling = true;
        var unused = CompletableFuture.allOf(calls)
                .whenComplete((all, failure) -> thread.execute(() -> heard(pulses, ifChanged)));
    }

    private void heard(Map<String, Pulse> pulses, Runnable ifChanged) {
        calling = false;
        Map<String, String> zones = new HashMap<>();
        pulses.forEach((id, pulse) -> {
            rules.learn(id, pulse.addresses());
            if (pulse.serving()) {
                zones.put(id, pulse.zone());
            }
        });
        if (zones.equals(checkers.zones())) {
            return;
        }
        checkers = new Checkers(zones);
        questions.forEach((node, open) -> {
            if (!checkers.has(node)) {
                open.forEach(question -> question.cancel(false)); // retried on another node
            }
        });
        questions.keySet().retainAll(zones.keySet());
        ifChanged.run();
    }

    /** Requests another node to confirm a failed health check. Only a single-node cluster accepts its own result instead. */
    CompletableFuture<Finding> secondOpinion(ProbedCheck check, Finding own, boolean urgent) {
        if (cluster.members().stream().allMatch(member -> member.id().equals(self))) {
            return CompletableFuture.completedFuture(own);
        }
        return checkers.findWitness(self, check)
                .flatMap(witness -> ask(witness, check, urgent ? MAX_QUESTIONS_TO_A_NODE : MAX_QUESTIONS_TO_A_NODE / 2))
                .orElseGet(() -> CompletableFuture.failedFuture(
                        new RejectedExecutionException("no node is available to confirm the result")))
                .whenComplete(
                        (second, failure) -> counts.opinions(opinion(second)).increment());
    }

    private Optional<CompletableFuture<Finding>> ask(String witness, ProbedCheck check, int maxOpen) {
        Set<CompletableFuture<Finding>> open = questions.computeIfAbsent(witness, first -> new HashSet<>());
        if (open.size() >= maxOpen) {
            return Optional.empty();
        }
        CompletableFuture<Finding> question = peers.secondOpinion(
                witness,
                check.key(),
                check.fingerprint(),
                check.schedule().timeout().plus(TURN_WITHIN));
        open.add(question);
        return Optional.of(question.whenCompleteAsync((second, failure) -> open.remove(question), thread));
    }

    private static CheckCounts.Opinion opinion(@Nullable Finding second) {
        if (second == null) {
            return CheckCounts.Opinion.UNANSWERED;
        }
        return second.health() == Health.CRITICAL ? CheckCounts.Opinion.CONFIRMED : CheckCounts.Opinion.OVERRULED;
    }
}
