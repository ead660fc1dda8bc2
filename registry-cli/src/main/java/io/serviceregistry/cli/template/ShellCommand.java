package io.serviceregistry.cli.template;

import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A command of the operator that checks or reloads the files. Nothing from the registry gets into it.
 *
 * @param option the name of its option, without dashes
 * @param locale the user's LC_ALL, which the script of this program may have replaced
 */
public record ShellCommand(String option, String command, Duration timeout, Optional<String> locale) {
    /** Runs it with the files as $1, $2 and so on, and its output on standard error; throws a {@link CliException} unless it exits with 0. */
    public void run(List<Path> files) {
        List<String> words = new ArrayList<>(List.of("sh", "-c", "exec </dev/null >&2; " + command, "sh"));
        files.forEach(file -> words.add(file.toString()));
        ProcessBuilder shell = new ProcessBuilder(words).redirectError(ProcessBuilder.Redirect.INHERIT);
        shell.environment().remove("LC_ALL");
        locale.ifPresent(own -> shell.environment().put("LC_ALL", own));
        Process process;
        try {
            process = shell.start();
        } catch (IOException e) {
            throw failed("cannot be run: " + e.getMessage());
        }
        // Not to be interrupted: nobody would see to the end of the shell.
        process.onExit()
                .completeOnTimeout(process, timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        if (process.isAlive()) {
            List<ProcessHandle> children = process.descendants().toList();
            process.destroyForcibly();
            children.forEach(ProcessHandle::destroyForcibly);
            throw failed("took longer than --reload-timeout, and was killed");
        }
        if (process.exitValue() != 0) {
            throw failed("ended with " + process.exitValue());
        }
    }

    private CliException failed(String how) {
        return new CliException(
                ExitCode.FAILED, option.toUpperCase(Locale.ROOT) + "_FAILED", "the command of --" + option + ' ' + how);
    }
}
