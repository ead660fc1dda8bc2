package io.serviceregistry.node.checks;

import io.serviceregistry.checks.AddressRule;
import io.serviceregistry.checks.Finding;
import io.serviceregistry.checks.Health;
import io.serviceregistry.checks.RunningCheck;
import io.serviceregistry.node.config.Cluster;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.SelfConfig;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.replica.ChangeFollower;
import io.serviceregistry.node.replica.Replica;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this node's share of the cluster's health checks, starting and stopping them as instances and nodes come and go. A check that moves
 * to another node continues from its replicated status.
 *
 * <p>All methods are thread-safe and delegate to the health check thread. The probe engine is created on first use, and other nodes are
 * polled only while some instance has a probe.
 */
public final class ClusterChecks implements ChangeFollower {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterChecks.class);

    /** Maximum staleness at which a node still runs health checks. Longer than a leader election, so that an election moves no checks. */
    private static final Duration MAX_AGE = Duration.ofSeconds(5);

    private final SelfConfig self;
    private final Replica replica;
    private final CheckerPeers peers;
    private final Clock clock;
    private final Executor executor;
    private final CheckCounts counts = new CheckCounts();
    private final CheckIndex index = new CheckIndex(counts);
    private final Colleagues colleagues;
    private final CheckReports reports;
    private final Probes probes;
    private final Map<ProbedCheck, Run> runs = new HashMap<>();
    private final AtomicBoolean woken = new AtomicBoolean();
    private Set<String> addresses = Set.of();
    private volatile boolean anyProbes;
    private volatile boolean closed;

    private record Run(RunningCheck probing, OwnedCheck reporting) {}

    /**
     * Creates the coordinator, which is idle until it is subscribed to the replica's changes.
     *
     * @param reach maps the configured address rule to the one that is enforced
     * @param executor a single thread that discards tasks after shutdown
     */
    public ClusterChecks(
            NodeConfig config,
            Cluster cluster,
            Replica replica,
            CheckerPeers peers,
            UnaryOperator<AddressRule> reach,
            Clock clock,
            Executor executor) {
        this.self = config.node();
        this.replica = replica;
        this.peers = peers;
        this.clock = clock;
        this.executor = executor;
        TargetRules rules = new TargetRules(config, cluster);
        this.colleagues = new Colleagues(self.id(), cluster, peers, rules, counts, this::handOver);
        this.reports = new CheckReports(replica.state().views(), replica.writes(), colleagues, executor);
        this.probes = new Probes(config, reach.apply(rules), counts.probes());
    }

    @Override
    public void changed(List<ChangeSet> changes) {
        if (index.note(changes)) {
            wake();
        }
    }

    @Override
    public void restored() {
        index.noteAll();
        wake();
    }

    /** Polls the other nodes and retries pending reports. Must be called once a second. */
    public void tick() {
        if (anyProbes) {
            handOver(() -> {
                colleagues.callTheRoll(ownPulse(), this::assignAll);
                reports.tick();
            });
        }
    }

    /** Reports to another node whether this node can run health checks. */
    public CompletableFuture<Pulse> pulse() {
        return CompletableFuture.supplyAsync(this::ownPulse, executor);
    }

    /**
     * Runs one probe of the health check with this fingerprint, on behalf of another node. The future fails if this node cannot produce a
     * result. Cancelling it aborts the probe.
     */
    public CompletableFuture<Finding> secondOpinion(InstanceKey key, long fingerprint) {
        CompletableFuture<CompletableFuture<Finding>> begun = CompletableFuture.supplyAsync(
                () -> index.find(key, fingerprint)
                        .filter(check -> colleagues.checkers().has(self.id()))
                        .map(check ->
                                probes.once(check, reports.findLogged(check).orElse(null)))
                        .orElseThrow(),
                executor);
        CompletableFuture<Finding> finding = begun.thenCompose(probe -> probe);
        var unused =
                begun.thenAcceptBoth(finding.handle((found, failure) -> true), (probe, ended) -> probe.cancel(false));
        return finding;
    }

    public CheckCounts counts() {
        return counts;
    }

    /** Stops all probes. The other nodes take over the checks once this node stops responding. */
    public void close() {
        closed = true;
        probes.close();
        peers.close();
    }

    private void wake() {
        if (woken.compareAndSet(false, true)) {
            handOver(this::catchUp);
        }
    }

    private void catchUp() {
        woken.set(false);
        index.catchUp(replica.state().views()::current, this::assign);
        if (anyProbes == index.probed().isEmpty()) {
            anyProbes = !index.probed().isEmpty();
            tick();
        }
    }

    private void assignAll() {
        index.probed().forEach(this::assign);
        LOG.info(
                "Health checks are distributed among {}: this node runs {} of {}",
                new TreeSet<>(colleagues.checkers().zones().keySet()),
                runs.size(),
                index.probed().size());
    }

    private void assign(ProbedCheck check) {
        if (index.probed().contains(check) && colleagues.checkers().owns(self.id(), check)) {
            runs.computeIfAbsent(check, this::start);
            return;
        }
        Run run = runs.remove(check);
        if (run != null) {
            run.probing().close();
            run.reporting().giveUp();
            counts.owned().decrement();
        }
    }

    private Run start(ProbedCheck check) {
        OwnedCheck reporting = new OwnedCheck(check, reports, clock);
        Health logged = reports.findLogged(check).map(Finding::health).orElse(Health.CRITICAL);
        RunningCheck probing = probes.start(check, logged, finding -> handOver(() -> reporting.found(finding)));
        counts.owned().increment();
        return new Run(probing, reporting);
    }

    private Pulse ownPulse() {
        if (addresses.isEmpty()) {
            addresses = TargetRules.addressesOfThisMachine();
        }
        boolean fresh = replica.barrier().ageMillis().orElse(Long.MAX_VALUE) <= MAX_AGE.toMillis();
        return new Pulse(fresh && replica.state().judged().divergence().isEmpty(), self.zone(), addresses);
    }

    private void handOver(Runnable step) {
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
