package io.serviceregistry.cli.template;

import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * An operator-supplied shell command that validates or reloads rendered files, or handles the changes of a watch. No data from the registry is inserted into it.
 *
 * @param option the name of the command-line option that supplied it, without dashes
 * @param locale the user's original LC_ALL, which the registryctl launcher may have overridden
 */
public record ShellCommand(String option, String command, Duration timeout, Optional<String> locale) {
    /**
     * Runs the command with the files as $1, $2 and so on, and its output on standard error. Throws {@link CliException} unless it exits
     * with 0.
     */
    public void run(List<Path> files) {
        List<String> words = new ArrayList<>(List.of("sh", "-c", "exec </dev/null >&2; " + command, "sh"));
        files.forEach(file -> words.add(file.toString()));
        await(start(new ProcessBuilder(words)), "--reload-timeout");
    }

    /** Runs the command with a text on its standard input, and the standard output of this process. Throws like {@link #run}. */
    public void runWithInput(String input) {
        Process process =
                start(new ProcessBuilder("sh", "-c", command).redirectOutput(ProcessBuilder.Redirect.INHERIT));
        // The timeout must also end a command that never reads, while this write blocks.
        Thread writer = new Thread(
                () -> {
                    try (OutputStream stdin = process.getOutputStream()) {
                        stdin.write(input.getBytes(StandardCharsets.UTF_8));
                    } catch (IOException ignored) {
                        // A command need not read its input.
                    }
                },
                "command-input");
        writer.setDaemon(true);
        writer.start();
        await(process, "--" + option + "-timeout");
    }

    private Process start(ProcessBuilder shell) {
        shell.redirectError(ProcessBuilder.Redirect.INHERIT);
        shell.environment().remove("LC_ALL");
        locale.ifPresent(own -> shell.environment().put("LC_ALL", own));
        try {
            return shell.start();
        } catch (IOException e) {
            throw failed("cannot be run: " + e.getMessage());
        }
    }

    private void await(Process process, String timeoutOption) {
        // Wait uninterruptibly, because otherwise the shell could be left running.
        process.onExit()
                .completeOnTimeout(process, timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        if (process.isAlive()) {
            List<ProcessHandle> children = process.descendants().toList();
            // Process.destroyForcibly also closes standard input, and so would wait for a blocked write.
            process.toHandle().destroyForcibly();
            children.forEach(ProcessHandle::destroyForcibly);
            throw failed("took longer than " + timeoutOption + ", and was killed");
        }
        if (process.exitValue() != 0) {
            throw failed("exited with code " + process.exitValue());
        }
    }

    private CliException failed(String how) {
        return new CliException(
                CliExitCode.FAILED,
                option.equals("check") ? "CHECK_FAILED" : option.equals("exec") ? "EXEC_FAILED" : "RELOAD_FAILED",
                "the command of --" + option + ' ' + how);
    }
}
