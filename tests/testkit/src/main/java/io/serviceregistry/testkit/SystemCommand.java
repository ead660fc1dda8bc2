package io.serviceregistry.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Runs short-lived system commands. */
public final class SystemCommand {
    private SystemCommand() {}

    /**
     * Runs a command and waits for it to exit.
     *
     * @return its standard output and standard error
     * @throws IllegalStateException if the exit code is not 0; the message includes the output
     */
    public static String run(List<String> command) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            int code = process.waitFor();
            if (code != 0) {
                throw new IllegalStateException(
                        String.join(" ", command) + " exited with code " + code + ": " + output);
            }
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException(String.join(" ", command) + ": " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted in " + String.join(" ", command), e);
        }
    }

    /** Like {@link #run(List)}, for a command line that is split at spaces. */
    public static String run(String line) {
        return run(List.of(line.split(" ")));
    }
}
