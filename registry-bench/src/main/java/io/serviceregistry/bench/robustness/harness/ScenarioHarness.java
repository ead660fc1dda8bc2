package io.serviceregistry.bench.robustness.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Sets up a cluster under load, runs a scenario on it, and always cleans up, even if the JVM is interrupted by a signal. */
public final class ScenarioHarness {
    private ScenarioHarness() {}

    /**
     * Starts the cluster and the workload, runs a scenario, checks the history, and cleans up.
     *
     * @param factory creates the fault schedule, and sets up the environment that it needs
     * @param body the scenario, which runs once the cluster is healthy
     */
    public static RobustnessReport runUnderLoad(
            RobustnessPlan plan,
            FaultSchedule.Factory factory,
            Consumer<String> progress,
            BiFunction<FaultSchedule, ClusterUnderLoad, RobustnessReport> body) {
        FaultEnvironment environment = new FaultEnvironment(plan);
        return runWithCleanup(plan, environment::close, () -> {
            FaultSchedule scenario = factory.create(environment);
            environment.skipped().forEach(what -> progress.accept("SKIPPED: " + what));
            ClusterUnderLoad cluster = new ClusterUnderLoad(plan, environment);
            environment.onClose(cluster::close);
            progress.accept("starting " + plan.nodes() + " nodes, with logs and data in " + plan.directory());
            cluster.start(progress);
            return cluster.stopAndCheck(body.apply(scenario, cluster));
        });
    }

    /** The body of a scenario, which produces its report. */
    public interface Body {
        RobustnessReport run() throws IOException;
    }

    /** Creates the plan's directory and runs a scenario. Runs the cleanup afterwards, or from a shutdown hook if the JVM exits first. */
    public static RobustnessReport runWithCleanup(RobustnessPlan plan, Runnable cleanup, Body body) {
        Thread shutdownHook = new Thread(cleanup, "interrupt");
        Runtime.getRuntime().addShutdownHook(shutdownHook);
        try {
            Files.createDirectories(plan.directory());
            return body.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            cleanup.run();
            removeHook(shutdownHook);
        }
    }

    private static void removeHook(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The JVM is already shutting down, and the hook performs the cleanup.
        }
    }
}
