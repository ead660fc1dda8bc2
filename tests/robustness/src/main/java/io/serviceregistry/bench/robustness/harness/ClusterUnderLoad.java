package io.serviceregistry.bench.robustness.harness;

import io.serviceregistry.bench.cluster.GuaranteeViolation;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.DaemonThreadFactories;
import io.serviceregistry.bench.robustness.harness.FaultTestSettings.Mode;
import io.serviceregistry.bench.robustness.inject.FaultInjectionEnvironment;
import io.serviceregistry.bench.robustness.inject.FaultTargetCluster;
import io.serviceregistry.bench.robustness.workload.ConcurrentHttpWriters;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.testkit.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A cluster of node processes with a running workload, into which faults can be injected. */
public final class ClusterUnderLoad extends MonitoredCluster implements FaultTargetCluster {

    /**
     * The maximum TLS connection age, which is shorter than the lifetime of a root CA. Calls get a sixth of it to finish, which must exceed
     * the 2 s deadline of the late-renewing clients.
     */
    private static final Duration CONNECTION_AGE = Duration.ofSeconds(15);

    private static final long RENEWAL_SECONDS = 10; // between certificate renewals

    private final ScheduledExecutorService renewer = DaemonThreadFactories.timer("certificates");
    private final Consumer<String> progress;
    private final FaultInjectionEnvironment environment;
    private final Set<String> down = ConcurrentHashMap.newKeySet();
    private final List<GuaranteeViolation> unexpectedExits = new ArrayList<>();
    private final FaultTestWorkload workload;

    /**
     * @param environment the network, clocks and disks on which the nodes run
     */
    ClusterUnderLoad(FaultTestSettings plan, FaultInjectionEnvironment environment, Consumer<String> progress) {
        super(planned(plan, environment), SLOW_POLL);
        this.progress = progress;
        this.environment = environment;
        this.workload = new FaultTestWorkload(plan, cluster(), faulty());
    }

    private static RegistryCluster planned(FaultTestSettings plan, FaultInjectionEnvironment environment) {
        RegistryCluster cluster = plan.newCluster(environment.site());
        if (plan.has(Mode.HTTP_WRITERS)) {
            cluster.withHttp().withSettings(id -> ConcurrentHttpWriters.SETTINGS);
        }
        if (plan.has(Mode.HTTP_PORTS)) {
            cluster.withHttp();
        }
        return plan.has(Mode.SECURE) ? cluster.withTls(CONNECTION_AGE).withAccessControl() : cluster;
    }

    /**
     * Starts the nodes and then the workload, and reports the progress.
     *
     * @throws IllegalStateException if the cluster does not become healthy
     */
    @Override
    public void start() {
        super.start();
        cluster().certificates().ifPresent(files -> {
            var unused =
                    renewer.scheduleWithFixedDelay(files::renew, RENEWAL_SECONDS, RENEWAL_SECONDS, TimeUnit.SECONDS);
        });
        workload.start(calls().get(0), progress);
    }

    FaultTestWorkload workload() {
        return workload;
    }

    @Override
    public Optional<String> leader() {
        return poller().leader();
    }

    @Override
    public void markFaulty(String node) {
        faulty().add(node);
    }

    @Override
    public void expectExit(String node) {
        down.add(node);
    }

    @Override
    public synchronized void restart(String node) {
        poller().invalidate(node);
        super.restart(node);
        down.remove(node);
    }

    /** Writes 2.8 MB that the history does not record, or less if some writes fail. */
    @Override
    public void growLog() {
        InstanceSpec spec = InstanceSpec.of(InstanceKey.of("ballast", "b"))
                .withLease(LeasePolicy.withoutTtl())
                .withMetadata(Map.of("ballast", "x".repeat(7_000))); // metadata is limited to 8 KiB
        try (RegistryClient client = cluster().client().name("ballast").build()) {
            for (int i = 0; i < 400; i++) {
                try {
                    client.register(spec);
                } catch (RegistryException e) {
                    // Ignored: the remaining writes grow the log enough.
                }
            }
        }
    }

    @Override
    public FaultInjectionEnvironment environment() {
        return environment;
    }

    /**
     * Waits until all nodes are ready, agree on the leader, and have applied every entry that was known to be committed at the time of the
     * call.
     *
     * @return empty on success, or the problem if a node has exited or {@code Polling.TIMEOUT} has elapsed
     */
    Optional<String> awaitHealth() {
        long goal =
                Math.max(poller().commitIndex(), workload.recorded().history().lastLogIndex());
        Polling.until(() ->
                findExitedNode().isPresent() || poller().healthProblem(goal).isEmpty());
        Optional<String> problem = findExitedNode().or(() -> poller().healthProblem(goal));
        if (problem.isEmpty()) {
            faulty().clear();
        }
        return problem;
    }

    /** Returns a description of the first node that has exited, if any. Such a node is not restarted. */
    private Optional<String> findExitedNode() {
        return allNodes().stream()
                .filter(node -> !process(node).isAlive())
                .map(node -> node + " has exited with code "
                        + process(node).exitCode().orElseThrow())
                .findFirst();
    }

    /** Returns the violations found so far, without checking the recorded history. */
    public List<GuaranteeViolation> violations() {
        List<GuaranteeViolation> violations = workload.violations();
        violations.addAll(digests().violations());
        for (String node : allNodes()) {
            if (!down.contains(node) && !process(node).isAlive()) {
                down.add(node);
                int code = process(node).exitCode().orElse(-1);
                unexpectedExits.add(
                        new GuaranteeViolation("Availability", node + " exited unexpectedly with code " + code));
            }
        }
        violations.addAll(unexpectedExits);
        return violations;
    }

    @Override
    public void close() {
        if (markClosed()) {
            renewer.shutdownNow();
            workload.stop();
            super.close();
            workload.close();
        }
    }
}
