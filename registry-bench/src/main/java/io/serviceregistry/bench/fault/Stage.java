package io.serviceregistry.bench.fault;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Sets up a cluster under load, runs a scenario on it, and always cleans up, even if the JVM is interrupted by a signal. */
final class Stage {
    private Stage() {}

    /**
     * Starts the cluster and the workload, runs a scenario, checks the history, and cleans up.
     *
     * @param recipe creates the fault schedule, and sets up the environment that it needs
     * @param play the scenario, which runs once the cluster is healthy
     */
    static Report with(
            FaultPlan plan,
            Scenario.Recipe recipe,
            Consumer<String> progress,
            BiFunction<Scenario, LoadedCluster, Report> play) {
        Surroundings surroundings = new Surroundings(plan);
        return clearingUp(plan, surroundings::close, () -> {
            Scenario scenario = recipe.in(surroundings);
            surroundings.skipped().forEach(what -> progress.accept("SKIPPED: " + what));
            LoadedCluster cluster = new LoadedCluster(plan, surroundings);
            surroundings.atEnd(cluster::close);
            progress.accept("starting " + plan.nodes() + " nodes, with logs and data in " + plan.directory());
            cluster.start(progress);
            return cluster.judged(play.apply(scenario, cluster));
        });
    }

    /** The body of a scenario, which produces its report. */
    interface Play {
        Report run() throws IOException;
    }

    /** Creates the plan's directory and runs a scenario. Runs the cleanup afterwards, or from a shutdown hook if the JVM exits first. */
    static Report clearingUp(FaultPlan plan, Runnable clearUp, Play play) {
        Thread atInterrupt = new Thread(clearUp, "interrupt");
        Runtime.getRuntime().addShutdownHook(atInterrupt);
        try {
            Files.createDirectories(plan.directory());
            return play.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            clearUp.run();
            forget(atInterrupt);
        }
    }

    private static void forget(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The JVM is already shutting down, and the hook performs the cleanup.
        }
    }
}
