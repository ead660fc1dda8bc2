package io.serviceregistry.node.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;

/** Runs {@code promtool}, which validates Prometheus configuration, rules and metrics. */
public final class Promtool {
    private Promtool() {}

    /** Skips the rest of the test if promtool is not installed. */
    public static void requireInstalled() throws InterruptedException {
        boolean installed;
        try {
            run("", "--version");
            installed = true;
        } catch (IOException e) {
            installed = false;
        }
        assumeTrue(installed, "SKIPPED: promtool is not installed (Debian: apt-get install prometheus)");
    }

    /** Runs promtool. Returns its output if it fails, or an empty string if it succeeds. */
    public static String problems(String input, String... arguments) throws IOException, InterruptedException {
        Result result = result(input, arguments);
        return result.code() == 0 ? "" : result.output();
    }

    /** Runs promtool and returns its output. Fails the test if the exit code is not 0. */
    public static String run(String input, String... arguments) throws IOException, InterruptedException {
        Result result = result(input, arguments);
        if (result.code() != 0) {
            throw new AssertionError(result);
        }
        return result.output();
    }

    private record Result(int code, String output) {}

    private static Result result(String input, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("promtool"));
        command.addAll(List.of(arguments));
        Process promtool = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (OutputStream stdin = promtool.getOutputStream()) {
            stdin.write(input.getBytes(UTF_8));
        }
        String output = new String(promtool.getInputStream().readAllBytes(), UTF_8);
        return new Result(promtool.waitFor(), output);
    }
}
