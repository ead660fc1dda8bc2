package io.serviceregistry.cli.local;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** Runs the node program to convert between a data directory and a backup: only the node knows their formats. */
public final class NodeRestore {
    private static final int USAGE = 2;
    private static final int CONFIG = 10;
    private static final int OLD_CLUSTER_RUNS = 15;

    private NodeRestore() {}

    /**
     * How it ended.
     *
     * @param exitCode the node's, as docs/runbooks.md lists them
     * @param lastWords one line for people
     */
    public record Ended(int exitCode, String lastWords) {
        /** Whether the directory is there. */
        public boolean isDone() {
            return exitCode == 0;
        }

        /** Whether the configuration is what is wrong. */
        public boolean isConfigurationWrong() {
            return exitCode == USAGE || exitCode == CONFIG;
        }

        /** Whether the cluster of the backup still runs. */
        public boolean isOldClusterThere() {
            return exitCode == OLD_CLUSTER_RUNS;
        }
    }

    /** Returns the arguments that restore a backup; {@code beside} allows its cluster to run meanwhile. */
    public static List<String> restore(Path backup, boolean beside) {
        return arguments("--restore", backup, beside);
    }

    /** Returns the arguments that replace a node's data by a backup of its own cluster. */
    public static List<String> recover(Path backup, boolean beside) {
        return arguments("--recover", backup, beside);
    }

    /** Returns the arguments that write a node's data to a new backup. */
    public static List<String> salvage(Path backup) {
        return arguments("--salvage", backup, false);
    }

    /** The path is absolute, because the node takes "-" for a stream. */
    private static List<String> arguments(String option, Path backup, boolean beside) {
        String file = backup.toAbsolutePath().toString();
        return beside ? List.of(option, file, "--beside-old") : List.of(option, file);
    }

    /**
     * Runs the node to its end.
     *
     * @param steps hears what the node says, line by line, but its last words
     */
    public static Ended run(
            NodeJvm jvm, Path distribution, Path config, List<String> arguments, Consumer<String> steps) {
        if (!Files.isDirectory(distribution)) {
            throw new LocalClusterException(distribution + " is missing: build it with 'mvn -DskipTests package'");
        }
        try {
            Process process = new ProcessBuilder(jvm.offlineCommand(distribution, config, arguments)).start();
            process.getOutputStream().close();
            String last = "";
            try (BufferedReader said = process.inputReader(StandardCharsets.UTF_8)) {
                for (String line = said.readLine(); line != null; line = said.readLine()) {
                    if (!last.isEmpty()) {
                        steps.accept(last);
                    }
                    last = line;
                }
            }
            // A line, or a few of the JVM's own: they wait in the pipe.
            String error = lastLine(new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8));
            int exitCode = process.waitFor();
            String words = exitCode == 0 || error.isEmpty() ? last : error;
            return new Ended(exitCode, words.isEmpty() ? "the node said nothing (exit code " + exitCode + ')' : words);
        } catch (IOException e) {
            throw new LocalClusterException("the node cannot be run: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LocalClusterException("interrupted while the node restores");
        }
    }

    private static String lastLine(String text) {
        List<String> lines = text.lines().filter(line -> !line.isBlank()).toList();
        return lines.isEmpty() ? "" : lines.get(lines.size() - 1);
    }
}
