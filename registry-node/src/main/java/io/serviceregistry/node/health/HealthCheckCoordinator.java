package io.serviceregistry.node.health;

import io.serviceregistry.checks.AddressFilter;
import io.serviceregistry.checks.PeriodicHealthCheck;
import io.serviceregistry.checks.ProbeResult;
import io.serviceregistry.checks.ProbeStatus;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.config.cluster.LocalNodeConfig;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.engine.RegistryEngine;
import io.serviceregistry.node.feed.ChangeSubscriber;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this node's share of the cluster's health checks, starting and stopping them as instances and nodes come and go. A check that moves
 * to another node continues from its replicated status.
 *
 * <p>All methods are thread-safe and delegate to the health check thread. The probe engine is created on first use, and other nodes are
 * polled only while some instance has a probe.
 */
public final class HealthCheckCoordinator implements ChangeSubscriber {
    private static final Logger LOG = LoggerFactory.getLogger(HealthCheckCoordinator.class);

    /** Maximum staleness at which a node still runs health checks. Longer than a leader election, so that an election moves no checks. */
    private static final Duration MAX_AGE = Duration.ofSeconds(5);

    private final LocalNodeConfig self;
    private final RegistryEngine engine;
    private final HealthCheckPeerClient peers;
    private final Clock clock;
    private final Executor executor;
    private final HealthCheckCounters counts = new HealthCheckCounters();
    private final HealthCheckIndex index = new HealthCheckIndex(counts);
    private final HealthCheckerTracker peerCheckers;
    private final CheckResultReporter reports;
    private final LazyCheckEngine probes;
    private final Map<HealthCheckDefinition, ActiveCheck> active = new HashMap<>();

    private Set<String> addresses = Set.of();
    private volatile boolean anyProbes;
    private volatile boolean closed;

    private record ActiveCheck(PeriodicHealthCheck probing, CheckStatusReconciler reporting) {}

    /**
     * Creates the coordinator, which is idle until it is subscribed to the change feed with the same executor.
     *
     * @param ruleDecorator maps the configured address rule to the one that is enforced
     * @param executor a single thread that discards tasks after shutdown
     */
    public HealthCheckCoordinator(
            NodeConfig config,
            ClusterTopology cluster,
            Supplier<List<HostPort>> replicaAddresses,
            RegistryEngine engine,
            HealthCheckPeerClient peers,
            UnaryOperator<AddressFilter> ruleDecorator,
            Clock clock,
            Executor executor) {
        this.self = config.node();
        this.engine = engine;
        this.peers = peers;
        this.clock = clock;
        this.executor = executor;
        ProbeAddressFilter rules = new ProbeAddressFilter(config, cluster, replicaAddresses);
        this.peerCheckers = new HealthCheckerTracker(self.id(), cluster, peers, rules, counts, this::dispatch);
        this.reports = new CheckResultReporter(engine.state().views(), engine.writes(), peerCheckers, executor);
        this.probes = new LazyCheckEngine(config, ruleDecorator.apply(rules), counts.probes());
    }

    @Override
    public boolean accepts(ChangeSet changes) {
        return changes.changes().stream().anyMatch(HealthCheckIndex::isAffectedBy);
    }

    @Override
    public void onChanges(List<ChangeSet> changes, CatalogView view) {
        List<InstanceChange> relevant = changes.stream()
                .flatMap(set -> set.changes().stream())
                .filter(HealthCheckIndex::isAffectedBy)
                .toList();
        // An instance that was removed and is already back has lost its results, so its first probe must not wait.
        relevant.stream()
                .filter(change -> change.after() == null)
                .forEach(change -> index.remove(change.key(), this::assign));
        refresh(relevant.stream().map(InstanceChange::key), view);
    }

    @Override
    public void onReset(CatalogView view) {
        refresh(index.keysToRebuild(view), view);
    }

    /** Polls the other nodes and retries pending reports. Must be called once a second. */
    public void tick() {
        if (anyProbes) {
            dispatch(() -> {
                peerCheckers.pollMembers(ownStatus(), this::assignAll);
                reports.tick();
            });
        }
    }

    /** Reports to another node whether this node can run health checks. */
    public CompletableFuture<HealthCheckerNodeStatus> checkerStatus() {
        return CompletableFuture.supplyAsync(this::ownStatus, executor);
    }

    /**
     * Runs one probe of the health check with this fingerprint, on behalf of another node. The future fails if this node cannot produce a
     * result. Cancelling it aborts the probe.
     */
    public CompletableFuture<ProbeResult> confirm(InstanceKey key, long fingerprint) {
        CompletableFuture<CompletableFuture<ProbeResult>> started = CompletableFuture.supplyAsync(
                () -> index.find(key, fingerprint)
                        .filter(check -> peerCheckers.assignment().has(self.id()))
                        .map(check -> probes.once(check, replicatedStatus(check)))
                        .orElseThrow(),
                executor);
        CompletableFuture<ProbeResult> result = started.thenCompose(probe -> probe);
        var unused =
                started.thenAcceptBoth(result.handle((found, failure) -> true), (probe, ended) -> probe.cancel(false));
        return result;
    }

    public HealthCheckCounters counts() {
        return counts;
    }

    /** Stops all probes. The other nodes take over the checks once this node stops responding. */
    public void close() {
        closed = true;
        probes.close();
        peers.close();
    }

    private void refresh(Stream<InstanceKey> keys, CatalogView view) {
        if (closed) {
            return;
        }
        keys.distinct().forEach(key -> index.refresh(key, view, this::assign));
        if (anyProbes == index.probed().isEmpty()) {
            anyProbes = !index.probed().isEmpty();
            tick();
        }
    }

    private void assignAll() {
        index.probed().forEach(this::assign);
        LOG.info(
                "Health checks are distributed among {}: this node runs {} of {}",
                new TreeSet<>(peerCheckers.assignment().zones().keySet()),
                active.size(),
                index.probed().size());
    }

    private void assign(HealthCheckDefinition check) {
        if (index.probed().contains(check) && peerCheckers.assignment().owns(self.id(), check)) {
            active.computeIfAbsent(check, this::start);
            return;
        }
        ActiveCheck run = active.remove(check);
        if (run != null) {
            run.probing().close();
            run.reporting().stop();
            counts.owned().decrement();
        }
    }

    private ActiveCheck start(HealthCheckDefinition check) {
        CheckStatusReconciler reporting = new CheckStatusReconciler(check, reports, clock);
        PeriodicHealthCheck probing =
                probes.start(check, replicatedStatus(check), result -> dispatch(() -> reporting.onResult(result)));
        counts.owned().increment();
        return new ActiveCheck(probing, reporting);
    }

    private ProbeStatus replicatedStatus(HealthCheckDefinition check) {
        return reports.findReplicated(check).map(ProbeResult::health).orElse(ProbeStatus.CRITICAL);
    }

    private HealthCheckerNodeStatus ownStatus() {
        if (addresses.isEmpty()) {
            addresses = ProbeAddressFilter.localAddresses();
        }
        boolean fresh = engine.barrier().ageMillis().orElse(Long.MAX_VALUE) <= MAX_AGE.toMillis();
        return new HealthCheckerNodeStatus(
                fresh && engine.state().verifier().divergence().isEmpty(), self.zone(), addresses);
    }

    private void dispatch(Runnable step) {
        executor.execute(() -> {
            if (closed) {
                return; // a closed node reaches no peers and would claim all checks
            }
            try {
                step.run();
            } catch (RuntimeException e) {
                LOG.error("Unexpected error in a health check task; health checks continue", e);
            }
        });
    }
}
