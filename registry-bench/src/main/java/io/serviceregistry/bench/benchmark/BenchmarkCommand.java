package io.serviceregistry.bench.benchmark;

import io.serviceregistry.bench.cluster.DirectoryDeleter;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.report.RunEnvironment;
import io.serviceregistry.testkit.NodeJvmCommand;
import io.serviceregistry.testkit.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The base of the benchmark commands: their output, usage errors, run directory and cluster. */
@Command(mixinStandardHelpOptions = true, sortOptions = false, showDefaultValues = true)
public abstract class BenchmarkCommand implements Callable<Integer> {
    /** The source checkout from which this program was started. */
    protected final Path checkout =
            Path.of(System.getProperty("registry-bench.checkout", "")).toAbsolutePath();

    @Spec
    protected CommandSpec spec = CommandSpec.create();

    private @Nullable Path runDirectory;

    /**
     * Returns the parent of the run directory. By default it is below {@code target}, so {@code mvn clean} removes it.
     */
    protected Path runsDirectory() {
        return checkout.resolve("registry-bench/target/runs");
    }

    /** Returns the directory for the data and logs of this run. The first call creates it. */
    protected final Path runDirectory() {
        if (runDirectory == null) {
            runDirectory = Unchecked.get(() -> Files.createTempDirectory(
                    Files.createDirectories(runsDirectory().toAbsolutePath()), "run-"));
        }
        return runDirectory;
    }

    protected final RunEnvironment environment() {
        return RunEnvironment.ofMachine(checkout, runDirectory());
    }

    /** Returns the node of the checkout, with the JVM options that its launcher chooses on this machine. */
    protected final NodeJvmCommand node() {
        return NodeJvmCommand.ofCheckout(checkout).withProductionFlags(checkout);
    }

    /** Configures a cluster in the run directory without starting it. */
    protected final RegistryCluster newCluster(int nodes, NodeJvmCommand java, String settings) {
        return new RegistryCluster(nodes, runDirectory().resolve("registry"), java, settings);
    }

    /**
     * Starts a cluster, runs a benchmark on it once it is ready, kills it, and returns the exit code. Deletes the data
     * and logs if the benchmark returns true, which means success.
     */
    protected final int runOn(RegistryCluster cluster, Unchecked.Query<Boolean> benchmark) {
        try (cluster) {
            cluster.startAndAwaitReady();
            if (!Unchecked.get(benchmark)) {
                return 1;
            }
        }
        DirectoryDeleter.delete(cluster.directory());
        return 0;
    }

    /** Prints a text that has its own line breaks. */
    protected final void print(Object text) {
        spec.commandLine().getOut().append(text.toString()).flush();
    }

    protected final void println(Object line) {
        print(line + System.lineSeparator());
    }

    /** Ends the command with a usage error unless the condition holds. */
    protected final void require(boolean condition, String message) {
        if (!condition) {
            throw new ParameterException(spec.commandLine(), message);
        }
    }
}
