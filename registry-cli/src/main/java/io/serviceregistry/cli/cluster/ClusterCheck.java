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

/**
 * Queries the status of all members concurrently and combines the responses. If every responding member denies access, throws that error.
 */
public final class ClusterCheck {
    private static final Duration COMPARE_INTERVAL = Duration.ofMillis(20); // under load, an entry arrives every 50 ms

    private final NodeProbe probe;
    private final Executor executor;
    private final Clock clock;
    private final Duration limit;

    /**
     * Creates a collector that queries each member through {@code probe} on {@code executor}.
     *
     * @param limit maximum time to poll for a log index that all members have reported
     */
    public ClusterCheck(NodeProbe probe, Executor executor, Clock clock, Duration limit) {
        this.probe = probe;
        this.executor = executor;
        this.clock = clock;
        this.limit = limit;
    }

    /** Queries each member once, without comparing state digests. */
    public ClusterReport look(List<Seat> seats) {
        Map<String, AccessRefusedException> refusals = new LinkedHashMap<>();
        return report(seats, ask(seats, refusals), refusals, Map.of(), Agreement.NOT_COMPARED);
    }

    /**
     * Polls until all responding members have reported the same log index, or until the timeout, and compares their state digests at that
     * index. The report has the revisions and digests of that index. A member that fails to respond once is not queried again.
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
