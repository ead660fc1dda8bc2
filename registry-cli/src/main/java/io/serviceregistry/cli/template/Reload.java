package io.serviceregistry.cli.template;

import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.ExitCode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The operator's command that makes a program read its files again. Nothing from the registry gets into it.
 *
 * @param locale the user's LC_ALL, which the script of this program may have replaced
 */
public record Reload(String command, Duration timeout, Optional<String> locale) {
    /** Runs it to its end, with all that it prints on standard error; throws a {@link CliException} unless it ends well. */
    public void run() {
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", "exec </dev/null >&2; " + command)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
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

    private static CliException failed(String how) {
        return new CliException(ExitCode.FAILED, "RELOAD_FAILED", "the command of --reload " + how);
    }
}
