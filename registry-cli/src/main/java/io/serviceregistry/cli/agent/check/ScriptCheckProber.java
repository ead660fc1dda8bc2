package io.serviceregistry.cli.agent.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.serviceregistry.checks.HealthProber;
import io.serviceregistry.checks.ProbeFuture;
import io.serviceregistry.checks.ProbeResult;
import io.serviceregistry.cli.definition.CheckKind;
import io.serviceregistry.internal.SystemErrors;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Runs a command as a health check. As with Nagios plugins, exit code 0 is passing, 1 is warning, and any other is critical.
 *
 * <p>The command's process group is killed when the command exits, the probe is cancelled, or the agent exits, even by SIGKILL. A daemon
 * that has left both the group and its parent cannot be killed, but does not block the probe.
 */
final class ScriptCheckProber implements HealthProber {
    /**
     * Runs the command in its own process group. Java cannot create one, but bash, which registryctl already requires, does so for each job
     * under {@code set -m}. A guard process kills the group at EOF on standard input, which only this JVM holds open.
     */
    private static final String WRAPPER_SCRIPT = """
        set -m
        (exec -- "$@") </dev/null 2>&1 &
        job=$!
        { read -r; kill -KILL -- -$job; } >/dev/null &
        guard=$!
        set +m
        wait $job
        code=$?
        kill -KILL -- -$job $guard
        wait
        exit $code
        """;

    /** The prefix of bash's error if a command cannot be started. Removed because its line number refers to the wrapper script. */
    private static final Pattern WRAPPER_ERROR_PREFIX = Pattern.compile("(?m)^registry-check: (\\S+ \\d+: )?(exec: )?");

    private static final int MAX_OUTPUT_BYTES = 4 * ProbeResult.MAX_OUTPUT;
    private static final int PIPE_BYTES = 64 << 10;
    private static final long MAX_PAUSE_MILLIS = 50;

    private final CheckKind.Command command;
    private final Executor threads;
    private final Consumer<String> log;
    private volatile boolean skipping;

    /** Creates a prober. Each running probe occupies one thread of {@code threads}. */
    ScriptCheckProber(CheckKind.Command command, Executor threads, Consumer<String> log) {
        this.command = command;
        this.threads = threads;
        this.log = log;
    }

    @Override
    public ProbeFuture probe() {
        ProbeFuture probe = new ProbeFuture();
        try {
            threads.execute(() -> attempt(probe));
        } catch (RejectedExecutionException | OutOfMemoryError e) { // OOM: the OS cannot create a thread
            skip(probe, e);
        }
        return probe;
    }

    private void attempt(ProbeFuture probe) {
        try {
            run(probe);
            skipping = false;
        } catch (IOException e) {
            if (SystemErrors.lacksResourcesForProcess(e)) {
                skip(probe, e);
            } else {
                probe.complete(ProbeResult.critical(String.valueOf(e.getMessage())));
            }
        } catch (OutOfMemoryError e) { // the JDK needs a thread to wait for each process
            skip(probe, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Skips a probe if the agent lacks resources. One command that forks too much must not make every service critical. */
    private void skip(ProbeFuture probe, Throwable cause) {
        if (!skipping) {
            skipping = true;
            log.accept("not enough resources to run " + command.arguments().get(0) + "; its check keeps its status: "
                    + cause.getMessage());
        }
        probe.completeExceptionally(new RejectedExecutionException(cause));
    }

    private void run(ProbeFuture probe) throws IOException, InterruptedException {
        // Without --norc, bash reads .bashrc if it appears to be started by sshd.
        ProcessBuilder builder = new ProcessBuilder("bash", "--norc", "-c", WRAPPER_SCRIPT, "registry-check")
                .directory(command.folder().toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD); // bash's job control messages
        builder.command().addAll(command.arguments());
        builder.environment().keySet().removeIf(name -> name.startsWith("REGISTRY_")); // hides the agent's token
        Process process = builder.start();
        try (InputStream stdout = process.getInputStream()) {
            String output = readOutput(stdout, process, probe);
            if (process.isAlive()) {
                // Kill descendants too: they may be in another process group, as under timeout(1).
                process.children().flatMap(ProcessHandle::descendants).toList().forEach(ProcessHandle::destroyForcibly);
            } else {
                probe.complete(toResult(process.exitValue(), output));
            }
        } finally {
            process.getOutputStream().close();
        }
    }

    /** Returns the start of a command's output, read until it exits or the probe completes. Polls, as a pipe read cannot be interrupted. */
    private static String readOutput(InputStream stdout, Process process, ProbeFuture probe)
            throws IOException, InterruptedException {
        ByteArrayOutputStream captured = new ByteArrayOutputStream();
        byte[] buffer = new byte[PIPE_BYTES];
        long pauseMillis = 0;
        boolean exited = false;
        while (!exited && !probe.isDone()) {
            exited = process.waitFor(pauseMillis, TimeUnit.MILLISECONDS);
            int count = stdout.readNBytes(buffer, 0, Math.min(stdout.available(), buffer.length));
            captured.write(buffer, 0, Math.min(count, MAX_OUTPUT_BYTES - captured.size()));
            probe.setProgress(captured.toString(UTF_8).strip());
            pauseMillis = count > 0 ? 0 : Math.min(pauseMillis + 1, MAX_PAUSE_MILLIS);
        }
        return WRAPPER_ERROR_PREFIX.matcher(probe.progressText()).replaceAll("");
    }

    private static ProbeResult toResult(int exitCode, String output) {
        String text = output.isEmpty() ? "exit code " + exitCode : output;
        return switch (exitCode) {
            case 0 -> ProbeResult.passing(text);
            case 1 -> ProbeResult.warning(text);
            default -> ProbeResult.critical(text);
        };
    }
}
