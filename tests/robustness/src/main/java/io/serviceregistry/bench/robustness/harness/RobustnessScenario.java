package io.serviceregistry.bench.robustness.harness;

import io.serviceregistry.bench.robustness.checker.RobustnessReport;
import io.serviceregistry.bench.robustness.inject.FaultInjectionEnvironment;
import io.serviceregistry.testkit.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;

/**
 * One run of a robustness test, with its plan, randomness and report. It always cleans up, even if a signal
 * interrupts the JVM. Node logs, data and recorded histories stay in the plan's directory. Single-use.
 */
public abstract class RobustnessScenario {
    protected final FaultTestSettings plan;
    protected final SplittableRandom random;
    protected final RobustnessReport report = new RobustnessReport();
    final FaultInjectionEnvironment environment;
    private final long createdNanos = System.nanoTime();

    protected RobustnessScenario(FaultTestSettings plan) {
        this.plan = plan;
        this.random = new SplittableRandom(plan.seed());
        this.environment = new FaultInjectionEnvironment(plan.directory(), plan.nodes(), plan.replicas());
    }

    /** Carries out the scenario, and adds its findings to the report. */
    protected abstract void execute() throws IOException;

    /**
     * Runs the scenario, and stops all its processes. Throws {@link IllegalStateException} if the cluster does not
     * become healthy at the start.
     */
    public final RobustnessReport run() {
        Thread shutdownHook = new Thread(environment::close, "interrupt");
        Runtime.getRuntime().addShutdownHook(shutdownHook);
        try {
            Unchecked.run(() -> Files.createDirectories(plan.directory()));
            Unchecked.run(this::execute);
            return report;
        } finally {
            environment.close();
            try {
                Runtime.getRuntime().removeShutdownHook(shutdownHook);
            } catch (IllegalStateException e) {
                // The JVM is already shutting down, and the hook performs the cleanup.
            }
        }
    }

    /** Starts a cluster as {@link #startIdle} does, and then keeps abandoning leases in it. */
    protected final void start(MonitoredCluster cluster) {
        startIdle(cluster);
        cluster.abandonLeases(plan.seed());
    }

    /** Starts a cluster, which is closed at the end of the run, and waits until it is healthy. */
    protected final void startIdle(MonitoredCluster cluster) {
        onClose(cluster::close);
        progress("starting " + plan.nodes() + " nodes"
                + (plan.replicas() == 0 ? "" : " and " + plan.replicas() + " replicas") + ", with logs and data in "
                + plan.directory());
        cluster.start();
    }

    /** Registers a cleanup action. Actions run in reverse order of registration. */
    protected final void onClose(Runnable cleanup) {
        environment.onClose(cleanup);
    }

    /** Prints an event of the run, with the time since its start. */
    protected final void progress(String event) {
        System.out.printf(Locale.ROOT, "%7.1f s  %s%n", secondsSince(createdNanos), event);
    }

    protected static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }

    protected final <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
