package io.serviceregistry.bench.benchmark.fleet;

import io.serviceregistry.bench.benchmark.compare.BenchmarkedGrpcCluster;
import io.serviceregistry.bench.benchmark.compare.LaunchedRegistryCluster;
import io.serviceregistry.bench.load.DaemonThreadFactories;
import io.serviceregistry.testkit.Polling;
import io.serviceregistry.testkit.ServerProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Takes one fleet and its running cluster through the phases. Not thread-safe. */
final class FleetRun {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final int POLLS_PER_PROGRESS_LINE = 25;

    private final FleetKind kind;
    private final BenchmarkedGrpcCluster cluster;
    private final FleetLosses losses;
    private final ClientFleet fleet;
    private final FleetTimingOptions timing;
    private final Consumer<String> print;
    private final List<String> errors = new ArrayList<>();
    private final FleetReplicaMeter replicas;
    private FleetCpuMeter meter;

    FleetRun(FleetClientFactory clients, ClientFleet fleet, FleetTimingOptions timing, Consumer<String> print) {
        this.kind = clients.kind();
        this.cluster = clients.cluster();
        this.losses = clients.losses();
        this.fleet = fleet;
        this.timing = timing;
        this.print = print;
        replicas = new FleetReplicaMeter(cluster, fleet);
        meter = new FleetCpuMeter(cluster);
    }

    /** Runs one phase. If its result has no errors, all servers are ready for the next one. */
    FleetPhaseResult run(FleetPhase phase, boolean last) {
        print.accept(kind + " " + phase);
        errors.clear();
        var unused = fleet.threads().sockets().drain(fleet.size());
        meter = new FleetCpuMeter(cluster);
        List<String> killed = new ArrayList<>();
        attempt(() -> {
            switch (phase) {
                case START -> startClients();
                case STEADY -> idle(timing.steadySeconds);
                case LEADER -> killed.add(killLeader());
                case ROLLING -> restartInTurn();
                case RESTART -> restartAll();
            }
            awaitRecovery();
        });
        Double recoverySeconds = errors.isEmpty() ? meter.seconds() : null;
        FleetPhaseResult.CpuUse cpu = meter.read();
        double replicaCores = meter.replicaCores();
        FleetPhaseResult.SocketUse sockets = fleet.threads().sockets().drain(fleet.size());
        if (errors.isEmpty()) {
            attempt(() -> {
                killed.forEach(cluster::start);
                cluster.ids().forEach(cluster::awaitReady);
                observe(Math.max(
                        phase == FleetPhase.ROLLING ? timing.rebalanceSeconds : 0, last ? timing.lingerSeconds : 0));
            });
        }
        attempt(this::readExpiryMetric);
        List<Long> replicaMib = residentMib(cluster.replicaProcesses());
        if (last && errors.isEmpty()) {
            attempt(replicas::measureHeap);
        }
        return new FleetPhaseResult(
                kind.toString(),
                phase.toString(),
                fleet.size(),
                recoverySeconds,
                losses.drain(),
                cpu,
                sockets,
                fleet.threads().drainMaxLag().toMillis(),
                (double) fleet.threads().sockets().open() / fleet.size(),
                residentMib(cluster.processes()),
                IntStream.range(0, cluster.servingAddresses().size())
                        .mapToObj(fleet::clientsOf)
                        .toList(),
                List.copyOf(errors),
                replicas.drain(replicaCores, replicaMib));
    }

    private static List<Long> residentMib(List<ServerProcess> servers) {
        return servers.stream()
                .map(server -> server.isAlive() ? server.residentBytes() >> 20 : 0)
                .toList();
    }

    private void startClients() {
        fleet.start(Duration.ofSeconds(timing.rampSeconds));
        progress("all clients started");
    }

    private void idle(int seconds) {
        fleet.mark();
        Polling.sleep(Duration.ofSeconds(seconds));
    }

    /** Waits, and checks that the fleet and the servers still work. */
    private void observe(int seconds) {
        if (seconds > 0) {
            idle(seconds);
            awaitRecovery();
            cluster.processes().forEach(ServerProcess::requireAlive);
        }
    }

    private String killLeader() {
        String leader = cluster.leader();
        meter = new FleetCpuMeter(cluster); // The search for the leader is not part of the outage.
        cluster.process(leader).kill();
        fleet.mark();
        return leader;
    }

    private void restartInTurn() {
        String previous = null;
        for (String id : cluster.ids()) {
            if (previous != null) {
                cluster.awaitReady(previous);
                progress(previous + " is ready");
                Polling.sleep(Duration.ofSeconds(timing.rollingPauseSeconds));
                readExpiryMetric(); // A restart resets the metric.
            }
            meter.sampleServers();
            cluster.process(id).stop();
            fleet.mark();
            cluster.start(id);
            previous = id;
        }
    }

    private void restartAll() {
        ServerProcess.killAll(cluster.processes());
        cluster.ids().forEach(cluster::start);
        fleet.mark();
        if (!cluster.replicaIds().isEmpty()) {
            timeRenewalsAfterRestart();
        }
    }

    /** Polls the voters on another thread, because the clients may have renewed before the last voter is ready. */
    private void timeRenewalsAfterRestart() {
        CompletableFuture<Double> readySeconds = DaemonThreadFactories.supply("readiness", () -> {
            cluster.ids().forEach(cluster::awaitReady);
            return meter.seconds();
        });
        awaitFleet(() -> fleet.renewed() == fleet.size());
        double renewedSeconds = meter.seconds();
        replicas.recordRestart(readySeconds.join(), renewedSeconds);
    }

    private void awaitRecovery() {
        awaitFleet(fleet::isRecovered);
    }

    private void awaitFleet(BooleanSupplier condition) {
        AtomicInteger polls = new AtomicInteger();
        boolean recovered = Polling.until(Duration.ofSeconds(timing.timeoutSeconds), POLL_INTERVAL, () -> {
            if (polls.incrementAndGet() % POLLS_PER_PROGRESS_LINE == 0) {
                progress(state());
            }
            return condition.getAsBoolean();
        });
        if (!recovered) {
            throw new IllegalStateException("not recovered within " + timing.timeoutSeconds + " s: " + state());
        }
    }

    private void readExpiryMetric() {
        if (cluster instanceof LaunchedRegistryCluster registry) {
            losses.recordServerCount(ExpiryMetricReader.read(registry, kind)
                    .orElseThrow(() -> new IllegalStateException("no node reported its number of expired leases")));
        }
    }

    /** Runs a step, and records a timeout or the exit of a server, so that the phase still has a result. */
    private void attempt(Runnable step) {
        try {
            step.run();
        } catch (IllegalStateException | CompletionException e) {
            errors.add(String.valueOf(e.getMessage()));
        }
    }

    private String state() {
        return "%d renewed and %d synced of %d, %d connections, %d expired, generator up to %d ms late"
                .formatted(
                        fleet.renewed(),
                        fleet.synced(),
                        fleet.size(),
                        fleet.threads().sockets().open(),
                        losses.peek().expired(),
                        fleet.threads().maxLag().toMillis());
    }

    private void progress(String text) {
        print.accept(String.format(Locale.ROOT, "%7.1f s  %s", meter.seconds(), text));
    }
}
