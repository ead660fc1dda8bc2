package io.serviceregistry.cli.cluster;

import io.serviceregistry.cli.cluster.ClusterReport.Agreement;
import io.serviceregistry.cli.time.Clock;
import io.serviceregistry.cli.time.Patience;
import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.NodeStatus;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/** Asks every member at once and puts the answers together. When all that answer refuse the caller, it throws the refusal. */
public final class ClusterCheck {
    private static final Duration COMPARE_INTERVAL = Duration.ofMillis(20); // entries come every 50 ms under load

    private final NodeProbe probe;
    private final Executor executor;
    private final Clock clock;
    private final Duration limit;

    /**
     * Asks through the probe, each member on the executor.
     *
     * @param limit for how long to look for a log index at which all were seen
     */
    public ClusterCheck(NodeProbe probe, Executor executor, Clock clock, Duration limit) {
        this.probe = probe;
        this.executor = executor;
        this.clock = clock;
        this.limit = limit;
    }

    /** One look, without comparing digests. */
    public ClusterReport look(List<Seat> seats) {
        Map<String, AccessRefusedException> refusals = new LinkedHashMap<>();
        return report(seats, ask(seats, refusals), refusals, Map.of(), Agreement.NOT_COMPARED);
    }

    /**
     * Looks until all that answer were seen at one log index, or until the limit; then compares their digests there. Revisions and
     * digests of the report are those of that index. Who did not answer once is not waited for again.
     */
    public ClusterReport compare(List<Seat> seats) {
        SeenStates seen = new SeenStates();
        Patience patience = Patience.of(clock, limit, COMPARE_INTERVAL);
        List<Seat> asked = seats;
        Map<String, AccessRefusedException> refusals = new LinkedHashMap<>();
        Map<String, NodeStatus> answers;
        Map<String, StatePosition> common;
        do {
            answers = ask(asked, refusals);
            answers.forEach((id, status) -> seen.add(id, StatePosition.of(status)));
            Set<String> answering = answers.keySet();
            asked = seats.stream().filter(seat -> answering.contains(seat.id())).toList();
            common = answers.size() < 2 ? Map.of() : seen.findCommon(answering).orElse(Map.of());
        } while (answers.size() >= 2 && common.isEmpty() && patience.pause());
        return report(seats, answers, refusals, common, common.isEmpty() ? Agreement.NOT_COMPARED : agreement(common));
    }

    private static Agreement agreement(Map<String, StatePosition> common) {
        Set<String> digests =
                common.values().stream().map(StatePosition::digest).collect(Collectors.toSet());
        return digests.size() == 1 ? Agreement.AGREE : Agreement.DIFFER;
    }

    private static ClusterReport report(
            List<Seat> seats,
            Map<String, NodeStatus> answers,
            Map<String, AccessRefusedException> refusals,
            Map<String, StatePosition> common,
            Agreement agreement) {
        List<MemberReport> members = seats.stream()
                .map(seat -> {
                    NodeStatus status = answers.get(seat.id());
                    StatePosition position =
                            status == null ? null : common.getOrDefault(seat.id(), StatePosition.of(status));
                    return new MemberReport(seat, status, position, refusals.containsKey(seat.id()));
                })
                .toList();
        return new ClusterReport(members, agreement);
    }

    private Map<String, NodeStatus> ask(List<Seat> seats, Map<String, AccessRefusedException> refusals) {
        Map<String, CompletableFuture<Optional<NodeStatus>>> asked = new LinkedHashMap<>();
        for (Seat seat : seats) {
            if (seat.mayAnswer()) {
                asked.put(seat.id(), CompletableFuture.supplyAsync(() -> probe.ask(seat.grpc()), executor));
            }
        }
        Map<String, NodeStatus> answers = new LinkedHashMap<>();
        asked.forEach((id, answer) -> {
            try {
                answer.join().ifPresent(status -> answers.put(id, status));
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof AccessRefusedException refusal)) {
                    throw e;
                }
                refusals.put(id, refusal);
            }
        });
        if (answers.isEmpty() && !refusals.isEmpty()) {
            throw refusals.values().iterator().next();
        }
        return answers;
    }
}
