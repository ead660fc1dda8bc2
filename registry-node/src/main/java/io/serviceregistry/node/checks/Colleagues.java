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

/** The other nodes as checkers: who serves, and their second opinions. Confined to the thread of the checks, as its futures are. */
final class Colleagues {
    /** More would only wait there. Checks that are critical already get half. */
    private static final int MAX_QUESTIONS_TO_A_NODE = CheckEngine.MAX_UNDER_WAY;

    private static final Duration PULSE_WITHIN = Duration.ofSeconds(2);
    /** Beyond the time-out: a probe waits for its turn when thousands hang. */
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

    /** Asks all members whether they serve, unless that is under way. */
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
                open.forEach(question -> question.cancel(false)); // to be put to another node
            }
        });
        questions.keySet().retainAll(zones.keySet());
        ifChanged.run();
    }

    /** A cluster of one has nobody to ask, and takes its own word. A node of a larger one never does. */
    CompletableFuture<Finding> secondOpinion(ProbedCheck check, Finding own, boolean urgent) {
        if (cluster.members().stream().allMatch(member -> member.id().equals(self))) {
            return CompletableFuture.completedFuture(own);
        }
        return checkers.findWitness(self, check)
                .flatMap(witness -> ask(witness, check, urgent ? MAX_QUESTIONS_TO_A_NODE : MAX_QUESTIONS_TO_A_NODE / 2))
                .orElseGet(() ->
                        CompletableFuture.failedFuture(new RejectedExecutionException("no node can be asked now")))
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
