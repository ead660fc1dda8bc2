package io.serviceregistry.cli.local;

import io.serviceregistry.cli.io.ChildStderrReader;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Runs the node program offline to convert between a data directory and a backup, because only the node implements their formats. */
public final class OfflineNodeCommand {
    private static final int USAGE = 2;
    private static final int CONFIG = 10;
    private static final int OLD_CLUSTER_RUNS = 15;

    private OfflineNodeCommand() {}

    /**
     * The result of an offline run of the node program.
     *
     * @param exitCode the node's exit code, as listed in docs/operations/runbooks.md
     * @param message a one-line message for the user
     */
    public record Result(int exitCode, String message) {
        public boolean isSuccess() {
            return exitCode == 0;
        }

        /** Returns true if the command failed because of invalid arguments or an invalid configuration. */
        public boolean isConfigError() {
            return exitCode == USAGE || exitCode == CONFIG;
        }

        /** Returns true if the command failed because the cluster that the backup came from is still running. */
        public boolean isOldClusterRunning() {
            return exitCode == OLD_CLUSTER_RUNS;
        }
    }

    /** Returns the arguments that restore a backup. */
    public static List<String> restore(Path backup, List<String> options) {
        return arguments("--restore", backup, options);
    }

    /** Returns the arguments that replace a node's data with a backup of its own cluster. */
    public static List<String> recover(Path backup, List<String> options) {
        return arguments("--recover", backup, options);
    }

    /** Returns the arguments that write a node's data to a new backup. */
    public static List<String> salvage(Path backup) {
        return arguments("--salvage", backup, List.of());
    }

    /** Passes the backup's absolute path, because the node would interpret "-" as a standard stream. */
    private static List<String> arguments(String option, Path backup, List<String> options) {
        String file = backup.toAbsolutePath().toString();
        return Stream.concat(Stream.of(option, file), options.stream()).toList();
    }

    /**
     * Runs the node program and waits for it to exit.
     *
     * @param steps receives each line of the node's standard output except the last
     */
    public static Result run(
            NodeCommandLine jvm, Path distribution, Path config, List<String> arguments, Consumer<String> steps) {
        if (!Files.isDirectory(distribution)) {
            throw new LocalClusterException(distribution + " is missing: build it with 'mvn -DskipTests package'");
        }
        try {
            Process process = new ProcessBuilder(jvm.command(distribution, config, arguments)).start();
            process.getOutputStream().close();
            ChildStderrReader stderr = new ChildStderrReader(process);
            String last = "";
            try (BufferedReader stdout = process.inputReader(StandardCharsets.UTF_8)) {
                for (String line = stdout.readLine(); line != null; line = stdout.readLine()) {
                    if (!last.isEmpty()) {
                        steps.accept(last);
                    }
                    last = line;
                }
            }
            String error = stderr.await();
            int exitCode = process.waitFor();
            String words = exitCode == 0 || error.isEmpty() ? last : error;
            return new Result(
                    exitCode, words.isEmpty() ? "the node printed no output (exit code " + exitCode + ')' : words);
        } catch (IOException e) {
            throw new LocalClusterException("the node cannot be run: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LocalClusterException("interrupted while waiting for the node program");
        }
    }
}
