package io.serviceregistry.cli.chaos;

import io.serviceregistry.cli.cluster.ClusterReport;
import io.serviceregistry.cli.compose.ComposeException;
import io.serviceregistry.cli.compose.ComposeNode;
import io.serviceregistry.cli.compose.ContainerFault;
import io.serviceregistry.cli.compose.ContainerFaults;
import io.serviceregistry.cli.time.Clock;
import io.serviceregistry.cli.time.Patience;
import io.serviceregistry.client.RegistryClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Injects one fault after another into the leader or a random node while a workload runs. Before each fault, the cluster must be healthy
 * and serving requests, or the fault would prove nothing. The last fault is always reverted.
 */
public final class ChaosRun implements AutoCloseable {
    private static final Duration WELL_WITHIN = Duration.ofMinutes(2);
    private static final Duration LOOK = Duration.ofMillis(200);
    private static final int LEAST_MILLIS = 500;
    private static final int MOST_MILLIS = 6_000;
    private static final int WORK = 20; // minimum writes and reads between two faults
    private static final Runnable NOTHING = () -> {};

    private final ChaosPlan plan;
    private final List<ComposeNode> nodes;
    private final ContainerFaults faults;
    private final Supplier<ClusterReport> look;
    private final Clock clock;
    private final Consumer<String> progress;
    private final SplittableRandom random;
    private final Findings findings = new Findings();
    private final ChaosLoad load;
    private final Map<ContainerFault, Long> done = new EnumMap<>(ContainerFault.class);
    private final List<ContainerFault> undrawn = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();
    private final AtomicReference<Runnable> underWay = new AtomicReference<>(NOTHING);
    private final AtomicBoolean closed = new AtomicBoolean();
    private final long begunNanos;

    /**
     * Creates a chaos run, which {@link #run} starts.
     *
     * @param nodes the nodes' containers, each with the address at which this machine reaches it
     * @param look returns the current cluster status, with the state digests of all nodes compared
     * @param connect creates a client for the given addresses
     * @param progress receives progress messages, one line at a time
     */
    public ChaosRun(
            ChaosPlan plan,
            Map<ComposeNode, String> nodes,
            ContainerFaults faults,
            Supplier<ClusterReport> look,
            Function<List<String>, RegistryClient> connect,
            Clock clock,
            Consumer<String> progress) {
        this.plan = plan;
        this.nodes = List.copyOf(nodes.keySet());
        this.faults = faults;
        this.look = look;
        this.clock = clock;
        this.progress = progress;
        this.random = new SplittableRandom(plan.seed());
        Map<String, String> addresses = new LinkedHashMap<>();
        nodes.forEach((node, address) -> addresses.put(node.id(), address));
        this.load = new ChaosLoad("chaos-" + plan.seed(), addresses, connect, findings, clock, random.split());
        this.begunNanos = clock.monotonicNanos();
    }

    /** Injects all planned faults, stopping at the first violation, and returns the report. */
    public ChaosReport run() throws InterruptedException {
        List<ContainerFault> kinds = possible();
        if (kinds.isEmpty()) {
            throw new ComposeException("none of the requested faults can be injected: " + String.join("; ", skipped));
        }
        if (!awaitWell()) {
            findings.violated("Availability: the cluster is not healthy before the first fault: "
                    + look.get().complaint());
            return report();
        }
        load.begin(plan.leases());
        say(plan.leases() + " leases are being renewed; writing to and reading from all nodes");
        for (int number = 1; number <= plan.faults() && findings.violations().isEmpty(); number++) {
            strike(number, kinds);
        }
        load.examine();
        if (findings.violations().isEmpty() && !awaitWell()) {
            findings.violated("SameDigestAtSameIndex: " + look.get().complaint());
        }
        return report();
    }

    private List<ContainerFault> possible() {
        List<ContainerFault> left = new ArrayList<>(plan.kinds());
        for (ContainerFault kind : EnumSet.copyOf(left)) {
            faults.whyNot(kind, nodes).ifPresent(reason -> {
                skipped.add(kind + ": " + reason);
                say("SKIPPED: " + kind + ": " + reason);
                left.removeIf(kind::equals);
            });
        }
        return left;
    }

    private void strike(int number, List<ContainerFault> kinds) throws InterruptedException {
        long writes = findings.writes() + WORK;
        long reads = findings.reads() + WORK;
        if (!await(() -> findings.writes() >= writes && findings.reads() >= reads)) {
            findings.violated("Availability: the cluster is not serving requests before fault " + number);
            return;
        }
        ContainerFault kind = next(kinds);
        if (kind.changesDisk() && !awaitRedundancy()) {
            findings.violated("Availability: not all members are ready voters before fault " + number);
            return;
        }
        String leader = look.get().leader().orElse("");
        ComposeNode node = random.nextBoolean() ? nodeOf(leader) : nodes.get(random.nextInt(nodes.size()));
        Duration lasts = Duration.ofMillis(random.nextInt(LEAST_MILLIS, MOST_MILLIS));
        say("%d of %d: %s of %s%s for %.1f s"
                .formatted(
                        number,
                        plan.faults(),
                        kind,
                        node.id(),
                        node.id().equals(leader) ? " (leader)" : "",
                        lasts.toMillis() / 1e3));
        synchronized (underWay) { // close() must not miss a fault that is being injected
            if (closed.get()) {
                throw new InterruptedException("the run was closed");
            }
            underWay.set(faults.begin(kind, node, random));
        }
        clock.pause(lasts);
        underWay.getAndSet(NOTHING).run();
        done.merge(kind, 1L, Long::sum);
        long endedNanos = clock.monotonicNanos();
        if (!awaitWell()) {
            findings.violated(
                    "Availability: the cluster does not recover: " + look.get().complaint());
            return;
        }
        if (kind.changesDisk() && !awaitRedundancy()) {
            findings.violated("Availability: " + node.id() + " does not rejoin as a voter after its " + kind);
            return;
        }
        say("  recovered %.1f s after the fault; %,d writes, %,d reads, %,d renewals so far"
                .formatted(
                        (clock.monotonicNanos() - endedNanos) / 1e9,
                        findings.writes(),
                        findings.reads(),
                        load.renewals()));
    }

    /** Picks the next kind of fault at random without replacement, so that a short run covers every kind. */
    private ContainerFault next(List<ContainerFault> kinds) {
        if (undrawn.isEmpty()) {
            undrawn.addAll(kinds);
        }
        return undrawn.remove(random.nextInt(undrawn.size()));
    }

    /** Waits until every node votes and every member is ready, so that no other disk is being repaired or replaced. */
    private boolean awaitRedundancy() {
        List<String> ids = nodes.stream().map(ComposeNode::id).toList();
        return await(() -> load.areReadyVoters(ids));
    }

    private ComposeNode nodeOf(String id) {
        return nodes.stream().filter(node -> node.id().equals(id)).findFirst().orElse(nodes.get(0));
    }

    private boolean awaitWell() {
        return await(() -> look.get().isAllWell());
    }

    private boolean await(BooleanSupplier condition) {
        return Patience.of(clock, WELL_WITHIN, LOOK).await(condition);
    }

    private void say(String line) {
        progress.accept("%7.1f s  %s".formatted((clock.monotonicNanos() - begunNanos) / 1e9, line));
    }

    private ChaosReport report() {
        Map<String, Long> counts = new LinkedHashMap<>();
        done.forEach((kind, times) -> counts.put(kind.toString(), times));
        counts.put("writes acknowledged", findings.writes());
        counts.put("writes that failed", findings.failedWrites());
        counts.put("linearizable reads answered", findings.reads());
        counts.put("reads that failed", findings.failedReads());
        counts.put("leases kept", (long) load.kept());
        counts.put("renewals", load.renewals());
        return new ChaosReport(counts, skipped, findings.violations());
    }

    /** Reverts the active fault, if any, and stops the workload. Thread-safe and idempotent. */
    @Override
    public void close() {
        boolean first;
        synchronized (underWay) {
            first = closed.compareAndSet(false, true);
            underWay.getAndSet(NOTHING).run();
        }
        if (first) {
            load.close();
        }
    }
}
