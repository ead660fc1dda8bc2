package io.serviceregistry.cli.cluster;

import io.serviceregistry.cli.cluster.ClusterStatusReport.DigestComparison;
import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.cli.time.PollingDeadline;
import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.proto.v1.StatusResponse;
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
public final class ClusterStatusCollector {
    private static final Duration COMPARE_INTERVAL = Duration.ofMillis(20); // under load, an entry arrives every 50 ms

    private final NodeStatusSource source;
    private final Executor executor;
    private final CliClock clock;
    private final Duration timeout;

    /**
     * Creates a collector that queries each member through {@code source} on {@code executor}.
     *
     * @param timeout maximum time to poll for a log index that all members have reported
     */
    public ClusterStatusCollector(NodeStatusSource source, Executor executor, CliClock clock, Duration timeout) {
        this.source = source;
        this.executor = executor;
        this.clock = clock;
        this.timeout = timeout;
    }

    /** Queries each member once, without comparing state digests. */
    public ClusterStatusReport collect(List<MemberDescriptor> descriptors) {
        Map<String, AccessRefusedException> denials = new LinkedHashMap<>();
        return report(descriptors, queryAll(descriptors, denials), denials, Map.of());
    }

    /**
     * Polls until all responding members have reported the same log index, or until the timeout, and compares their state digests at that
     * index. The report has the revisions and digests of that index. A member that fails to respond once is not queried again.
     */
    public ClusterStatusReport compare(List<MemberDescriptor> descriptors) {
        ObservedStateDigests seen = new ObservedStateDigests();
        PollingDeadline patience = PollingDeadline.of(clock, timeout, COMPARE_INTERVAL);
        List<MemberDescriptor> queried = descriptors;
        Map<String, AccessRefusedException> denials = new LinkedHashMap<>();
        int required = descriptors.size() == 1 ? 1 : 2; // The only voter has no other to differ from.
        Map<String, StatusResponse> statuses;
        Map<String, DigestAtIndex> common;
        do {
            statuses = queryAll(queried, denials);
            statuses.forEach((id, status) -> seen.add(id, DigestAtIndex.of(status)));
            Set<String> responding = statuses.keySet();
            queried = descriptors.stream()
                    .filter(member -> responding.contains(member.id()))
                    .toList();
            common = statuses.size() < required
                    ? Map.of()
                    : seen.findCommon(responding).orElse(Map.of());
        } while (statuses.size() >= required && common.isEmpty() && patience.pause());
        return report(descriptors, statuses, denials, common);
    }

    private static DigestComparison agreement(Map<String, DigestAtIndex> common) {
        Set<String> digests =
                common.values().stream().map(DigestAtIndex::digest).collect(Collectors.toSet());
        return digests.size() == 1 ? DigestComparison.AGREE : DigestComparison.DIFFER;
    }

    private static ClusterStatusReport report(
            List<MemberDescriptor> descriptors,
            Map<String, StatusResponse> statuses,
            Map<String, AccessRefusedException> denials,
            Map<String, DigestAtIndex> common) {
        // Only the latest term counts: a deposed leader gets no acknowledgements from anyone.
        long term = statuses.values().stream()
                .mapToLong(StatusResponse::getTerm)
                .max()
                .orElse(0);
        Set<String> stalled = statuses.values().stream()
                .filter(status -> status.getTerm() == term)
                .flatMap(status -> status.getStalledMembersList().stream())
                .collect(Collectors.toSet());
        List<MemberStatusReport> members = descriptors.stream()
                .map(member -> {
                    StatusResponse status = statuses.get(member.id());
                    DigestAtIndex position =
                            status == null ? null : common.getOrDefault(member.id(), DigestAtIndex.of(status));
                    return new MemberStatusReport(
                            member, status, position, denials.containsKey(member.id()), stalled.contains(member.id()));
                })
                .toList();
        return new ClusterStatusReport(
                members,
                common.isEmpty() ? DigestComparison.NOT_COMPARED : agreement(common),
                ReplicaSetReport.select(statuses.values()));
    }

    private Map<String, StatusResponse> queryAll(
            List<MemberDescriptor> descriptors, Map<String, AccessRefusedException> denials) {
        Map<String, CompletableFuture<Optional<StatusResponse>>> queried = new LinkedHashMap<>();
        for (MemberDescriptor member : descriptors) {
            if (member.mayRespond()) {
                queried.put(member.id(), CompletableFuture.supplyAsync(() -> source.fetch(member), executor));
            }
        }
        Map<String, StatusResponse> statuses = new LinkedHashMap<>();
        queried.forEach((id, call) -> {
            try {
                call.join().ifPresent(status -> statuses.put(id, status));
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof AccessRefusedException denial)) {
                    throw e;
                }
                denials.put(id, denial);
            }
        });
        if (statuses.isEmpty() && !denials.isEmpty()) {
            throw denials.values().iterator().next();
        }
        return statuses;
    }
}
