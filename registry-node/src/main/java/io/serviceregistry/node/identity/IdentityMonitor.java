package io.serviceregistry.node.identity;

import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.identity.IdentityProbeClient.Lineage;
import io.serviceregistry.node.time.Clock;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queries the identities of the other nodes, and decides whether this node must stop. {@link MemberIdentity} already keeps conflicting
 * nodes apart; this class determines which side is the stray one, so that it serves no stale or foreign data and tells its operator.
 *
 * <p>A node that this node rejects cannot stop it alone. Nodes of another bootstrap stop it only if they have taken the place of most of its
 * voters, or if they outnumber its whole cluster. A member of a later recovery, or a quorum on other copies of the directories, keeps it
 * from becoming ready, but never stops it afterwards. A recovered directory does not become ready for the first time while
 * another history is running. Thread-safe.
 */
public final class IdentityMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(IdentityMonitor.class);

    /** Long enough for the first TLS handshake of a process on a busy machine. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** An address that has responded is queried in every fourth poll, and any other in every poll. */
    private static final int POLLS_PER_REFRESH = 4;

    /** The latest response from an address, why its sender is rejected, and why this node must stop, if so. */
    private record Observation(
            IdentityProbeClient.Response response,
            @Nullable IdentityConflict conflict,
            @Nullable Refusal refusal) {}

    private final MemberIdentity identity;
    private final IdentityProbeClient client;
    private final Set<HostPort> predecessors;
    private final RefusalStore refusals;
    private final Duration resumeTimeout;
    private final Clock clock;
    private final Map<HostPort, Observation> observations = new ConcurrentHashMap<>();
    private final Map<HostPort, CompletableFuture<Boolean>> probes = new HashMap<>();

    /** The addresses whose latest probe failed although this process was not paused meanwhile. */
    private final Set<HostPort> unresponsive = ConcurrentHashMap.newKeySet();

    private long polls;
    private long queriedPauses;
    private volatile boolean running;

    /** A refusal that is not stored yet. Its observation may be removed before the next check. */
    private final AtomicReference<@Nullable Refusal> reported = new AtomicReference<>();

    /**
     * @param predecessors the peer addresses of the cluster that this directory's recovery has replaced; empty without a recovery
     * @param resumeTimeout how long this node waits for the other members after a pause
     */
    public IdentityMonitor(
            MemberIdentity identity,
            IdentityProbeClient client,
            Set<HostPort> predecessors,
            RefusalStore refusals,
            Duration resumeTimeout,
            Clock clock) {
        this.resumeTimeout = resumeTimeout;
        this.clock = clock;
        this.refusals = refusals;
        this.predecessors = Set.copyOf(predecessors);
        this.identity = identity;
        this.client = client;
    }

    public MemberIdentity identity() {
        return identity;
    }

    /**
     * Queries the given peer addresses and those of conflicting callers. Does not block.
     *
     * @return the latest probe of each address, which completes with true if an accepted node has responded, and never fails
     */
    public synchronized Map<HostPort, CompletableFuture<Boolean>> poll(Set<HostPort> addresses) {
        Set<HostPort> targets = new HashSet<>(addresses);
        targets.addAll(identity.conflictingCallers());
        predecessors.stream()
                .filter(address -> !identity.hasBeenReady() || observations.containsKey(address))
                .forEach(targets::add);
        client.retainConnections(targets);
        observations.keySet().retainAll(targets);
        probes.keySet().retainAll(targets);
        unresponsive.retainAll(targets);
        if (running) {
            // First, or a probe that fails on an expired connection would mark a healthy member as unresponsive.
            queryAfterPause(addresses);
        }
        boolean refresh = polls++ % POLLS_PER_REFRESH == 0;
        for (HostPort target : targets) {
            CompletableFuture<Boolean> last = probes.get(target);
            if (last == null || (last.isDone() && (refresh || !last.join()))) {
                probes.put(target, probe(target));
            }
        }

        return Map.copyOf(probes);
    }

    private CompletableFuture<Boolean> probe(HostPort address) {
        long pauses = identity.pauses().count();
        return client.probe(address, TIMEOUT).handle((response, failure) -> {
            if (response == null && identity.pauses().count() == pauses) {
                unresponsive.add(address);
            }
            return observe(address, response);
        });
    }

    /** Ignores the probes in progress, whose responses may be from before the pause. */
    private void queryAfterPause(Set<HostPort> addresses) {
        long pauses = identity.pauses().tick();
        if (pauses == queriedPauses) {
            return;
        }
        queriedPauses = pauses;
        LOG.info("This process was paused: querying the other members before it takes part in Raft again");
        var unused = CompletableFuture.allOf(addresses.stream()
                        .filter(address -> !unresponsive.contains(address))
                        .map(this::probeAfterPause)
                        .toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> identity.pauses().onChecked(pauses));
    }

    /** Retries once within the timeout, because the connection may have expired during the pause. */
    private CompletableFuture<Boolean> probeAfterPause(HostPort address) {
        long startNanos = clock.monotonicNanos();
        return client.probe(address, resumeTimeout)
                .exceptionallyCompose(
                        failure -> client.probe(address, resumeTimeout.minusNanos(clock.monotonicNanos() - startNanos)))
                .handle((response, failure) -> response != null && observe(address, response));
    }

    private boolean observe(HostPort address, IdentityProbeClient.@Nullable Response response) {
        if (response == null) {
            observations.remove(address);
            identity.conflictingCallers().remove(address);
            return false;
        }
        unresponsive.remove(address);
        IdentityHeader header = response.header();
        IdentityConflict conflict = conflictWith(response);
        IdentityConflict own =
                conflict == null && header != null ? identity.checkSelf(header).orElse(null) : null;
        if (conflict == IdentityConflict.CLONE && !running && !response.waiting()) {
            own = conflict;
        }
        Refusal refusal =
                own == null ? null : Refusal.of(own, identity.nodeId(), List.of(response.nodeId() + " at " + address));
        Observation before = observations.put(address, new Observation(response, conflict, refusal));
        if (refusal != null) {
            reported.compareAndSet(null, refusal);
            if (running) {
                identity.onStopping();
            }
        } else if (conflict == null && header != null) {
            identity.conflictingCallers().remove(address);
        } else if (conflict != null && running && (before == null || before.conflict() != conflict)) {
            LOG.warn("Rejecting the node at {}: {}", address, conflict.describe(response.nodeId()));
        }
        return conflict == null;
    }

    private @Nullable IdentityConflict conflictWith(IdentityProbeClient.Response response) {
        IdentityHeader header = response.header();
        if (response.lineage() != Lineage.SAME) {
            boolean isEarlier = response.lineage() != Lineage.ONLY_OTHER_RECOVERED
                    && (header == null || header.firstReadyMillis() < identity.firstReadyMillis());
            return isEarlier ? IdentityConflict.BEFORE_RECOVERY : IdentityConflict.OTHER_RECOVERY;
        }
        if (header != null) {
            return identity.checkSender(response.nodeId(), header).orElse(null);
        }
        return identity.isForeign(response.bootstrap()) ? IdentityConflict.FOREIGN : null;
    }

    /** Returns true if a node has served a recovery that is later than this node's history, or is about to. */
    private boolean isLaterRecovery(IdentityProbeClient.Response response) {
        IdentityHeader header = response.header();
        if (header == null) {
            return response.lineage() == Lineage.ONLY_OTHER_RECOVERED;
        }
        boolean readyLater = header.firstReadyMillis() > identity.firstReadyMillis();
        // A recovered directory that has never been ready may be the latest.
        boolean recoveredLater = readyLater && identity.firstReadyMillis() > 0;
        return switch (response.lineage()) {
            case ONLY_THIS_RECOVERED -> false;
            case ONLY_OTHER_RECOVERED -> readyLater || (header.firstReadyMillis() == 0 && !response.waiting());
            case BOTH_RECOVERED -> recoveredLater;
            // Two recoveries of one backup have the same cluster id.
            case SAME -> recoveredLater && !predecessors.isEmpty() && identity.isForeign(response.bootstrap());
        };
    }

    private boolean runsOtherHistory(IdentityProbeClient.Response response) {
        return !response.waiting() && (response.lineage() != Lineage.SAME || identity.isForeign(response.bootstrap()));
    }

    /** Returns true if a rejected node has a quorum, and will not stop because it does not know this node's version or history. */
    private boolean servesFork(Observation seen) {
        IdentityHeader header = seen.response().header();
        if (header == null || !header.hasQuorum()) {
            return false;
        }
        boolean isEarlier =
                seen.conflict() == IdentityConflict.OUTDATED_COPY || seen.conflict() == IdentityConflict.SUPERSEDED;
        return seen.conflict() == IdentityConflict.FORKED || (isEarlier && !knowsThisVersion(header));
    }

    private boolean knowsThisVersion(IdentityHeader header) {
        return Objects.equals(header.recipient(), identity.known(identity.nodeId()));
    }

    /** Returns true if an accepted member has a quorum, and knows either this version of the directory or none. */
    public boolean rejoinsQuorum() {
        return acceptedHeaders()
                .anyMatch(header -> header.hasQuorum() && (header.recipient() == null || knowsThisVersion(header)));
    }

    private Stream<IdentityHeader> acceptedHeaders() {
        return observations.values().stream()
                .filter(each -> each.conflict() == null)
                .flatMap(each -> Stream.ofNullable(each.response().header()));
    }

    private List<String> nodesThat(Predicate<Observation> condition) {
        return observations.entrySet().stream()
                .filter(seen -> condition.test(seen.getValue()))
                .map(seen -> seen.getValue().response().nodeId() + " at " + seen.getKey())
                .sorted()
                .toList();
    }

    /** Returns true if this directory was recovered, and no member of its cluster is known to have been ready. */
    public boolean isNewRecovery() {
        return !predecessors.isEmpty()
                && identity.firstReadyMillis() == 0
                && acceptedHeaders().allMatch(header -> header.firstReadyMillis() == 0);
    }

    /** Records that this node starts Raft. From now on, another process on a copy of its directory is the clone. */
    public void onRunning() {
        running = true;
    }

    /** Returns why this node must not serve and what its operator can do, or empty if it may serve. Blocks on disk I/O. */
    public Optional<Refusal> findRefusal(Set<String> voters) throws IOException {

        Optional<Refusal> stored = findStoredRefusal();
        identity.setForked(stored.isPresent() && stored.get().conflict() == IdentityConflict.FORKED);
        if (stored.isPresent()) {
            return stored;
        }
        Set<String> foreignVoters = new TreeSet<>();
        Set<String> unknownNodes = new TreeSet<>();
        for (Observation seen : observations.values()) {
            String node = seen.response().nodeId();
            IdentityHeader header = seen.response().header();
            if (seen.conflict() != IdentityConflict.FOREIGN || isAccepted(node)) {
                continue;
            }
            if (voters.contains(node)) {
                foreignVoters.add(node);
            } else if (identity.known(node) == null && header != null && header.recipient() != null) {
                unknownNodes.add(node); // this node may have bootstrapped with an outdated member list
            }
        }
        if (2 * foreignVoters.size() > voters.size()) {
            // Not stored: this node has no quorum meanwhile, and may be the one with the right data.
            return Optional.of(Refusal.of(IdentityConflict.FOREIGN, identity.nodeId(), foreignVoters));
        }
        if (unknownNodes.size() > voters.size()) {
            refusals.write(Refusal.of(IdentityConflict.FOREIGN, identity.nodeId(), unknownNodes));
            return refusals.find();
        }
        return Optional.empty();
    }

    /** The refusal is stored, because the nodes of the other history do not respond while they restart. */
    private Optional<Refusal> findStoredRefusal() throws IOException {
        Optional<Refusal> newer = Optional.ofNullable(reported.getAndSet(null))
                .or(() -> observations.values().stream()
                        .flatMap(seen -> Stream.ofNullable(seen.refusal()))
                        .findFirst());
        if (newer.isEmpty() && identity.hasBeenReady()) {
            return Optional.empty();
        }
        Optional<Refusal> stored = refusals.find();
        if (stored.isPresent()) {
            return stored;
        }
        List<String> rivals = isNewRecovery() ? nodesThat(seen -> runsOtherHistory(seen.response())) : List.of();
        List<String> later = nodesThat(seen -> isLaterRecovery(seen.response()));
        List<String> forks = nodesThat(this::servesFork);
        if (newer.isPresent()) {
            refusals.write(newer.get());
        } else if (!rivals.isEmpty()) {
            refusals.write(Refusal.of(IdentityConflict.RECOVERED_BESIDE_CLUSTER, identity.nodeId(), rivals));
        } else if (!later.isEmpty()) {
            refusals.write(Refusal.of(IdentityConflict.BEFORE_RECOVERY, identity.nodeId(), later));
        } else if (!forks.isEmpty() && !rejoinsQuorum()) {
            refusals.write(Refusal.of(IdentityConflict.FORKED, identity.nodeId(), forks));
        }
        return refusals.find();
    }

    /** Makes the next start query the responding nodes that are not among the given addresses. Blocks on disk I/O if there are any. */
    public void rememberReporters(Set<HostPort> addresses) throws IOException {
        Set<HostPort> reporters = new HashSet<>(observations.keySet());
        reporters.removeAll(addresses);
        if (!reporters.isEmpty()) {
            identity.saveReporters(reporters);
        }
    }

    /** Returns the cause and the remedy if only rejected processes respond as the given member. */
    public Optional<String> findRejectionOf(String nodeId) {
        return observations.values().stream()
                .filter(seen -> seen.response().nodeId().equals(nodeId) && !isAccepted(nodeId))
                .flatMap(seen -> Stream.ofNullable(seen.conflict()))
                .findFirst()
                .map(conflict -> conflict.explain(nodeId, List.of(identity.nodeId())));
    }

    /** Returns the number of running nodes that this node rejects. */
    public long rejectedNodes() {
        return observations.values().stream()
                .filter(seen -> seen.conflict() != null)
                .count();
    }

    private boolean isAccepted(String nodeId) {
        return nodeId.equals(identity.nodeId())
                || observations.values().stream()
                        .anyMatch(seen -> seen.conflict() == null
                                && seen.response().nodeId().equals(nodeId));
    }

    @Override
    public void close() {
        client.close();
    }
}
