package io.serviceregistry.cli.agent.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.serviceregistry.checks.Finding;
import io.serviceregistry.checks.PendingFinding;
import io.serviceregistry.checks.Prober;
import io.serviceregistry.cli.agent.definition.Question;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Runs a command: exit code 0 passes and 1 warns, as with the plugins of Nagios.
 *
 * <p>Its process group ends with it, with the probe, and with the agent, even one that is killed. A daemon that has left both its
 * group and its parent is out of reach, but holds nothing up.
 */
final class CommandProber implements Prober {
    /**
     * Java knows no process groups; bash, which registryctl needs anyway, makes one for each job under {@code set -m}. The guard
     * waits for the end of standard input, which only this JVM holds open.
     */
    private static final String IN_A_GROUP = """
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

    /** How bash begins to say that it cannot start the command. The line is of the script above, not of the user's file. */
    private static final Pattern OF_THE_WRAPPER = Pattern.compile("(?m)^registry-check: (\\S+ \\d+: )?(exec: )?");

    private static final int MAX_KEPT_BYTES = 4 * Finding.MAX_OUTPUT;
    private static final int PIPE_BYTES = 64 << 10;
    private static final long MAX_PAUSE_MILLIS = 50;
    /** EAGAIN, ENOMEM, ENFILE and EMFILE, which Java has only in its message. */
    private static final Pattern NO_ROOM = Pattern.compile("error(=|: )(11|12|23|24)\\b");

    private final Question.Command command;
    private final Executor threads;
    private final Consumer<String> log;
    private volatile boolean skipping;

    /** Each probe takes a thread for as long as it runs. */
    CommandProber(Question.Command command, Executor threads, Consumer<String> log) {
        this.command = command;
        this.threads = threads;
        this.log = log;
    }

    @Override
    public PendingFinding probe() {
        PendingFinding probe = new PendingFinding();
        try {
            threads.execute(() -> attempt(probe));
        } catch (RejectedExecutionException | OutOfMemoryError e) { // the latter: the system gives no more threads
            skip(probe, e);
        }
        return probe;
    }

    private void attempt(PendingFinding probe) {
        try {
            run(probe);
            skipping = false;
        } catch (IOException e) {
            String why = String.valueOf(e.getMessage());
            if (NO_ROOM.matcher(why).find()) {
                skip(probe, e);
            } else {
                probe.complete(Finding.critical(why));
            }
        } catch (OutOfMemoryError e) { // Java takes a thread to wait for each process
            skip(probe, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The agent's own want says nothing of the service: one command that forks must not take all services out. */
    private void skip(PendingFinding probe, Throwable cause) {
        if (!skipping) {
            skipping = true;
            log.accept("no room to run " + command.words().get(0) + ", whose check keeps its status: "
                    + cause.getMessage());
        }
        probe.completeExceptionally(new RejectedExecutionException(cause));
    }

    private void run(PendingFinding probe) throws IOException, InterruptedException {
        // Without --norc, bash reads .bashrc when it believes that sshd has started it.
        ProcessBuilder builder = new ProcessBuilder("bash", "--norc", "-c", IN_A_GROUP, "registry-check")
                .directory(command.folder().toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD); // what bash says of its jobs
        builder.command().addAll(command.words());
        builder.environment().keySet().removeIf(name -> name.startsWith("REGISTRY_")); // the agent's token is one
        Process process = builder.start();
        try (InputStream printed = process.getInputStream()) {
            String output = beginningOf(printed, process, probe);
            if (process.isAlive()) {
                // What the command has started may have a group of its own, as under timeout(1).
                process.children().flatMap(ProcessHandle::descendants).toList().forEach(ProcessHandle::destroyForcibly);
            } else {
                probe.complete(finding(process.exitValue(), output));
            }
        } finally {
            process.getOutputStream().close();
        }
    }

    /** Until the process or the probe ends. Reads only what is there: nothing wakes a thread that waits at a pipe. */
    private static String beginningOf(InputStream printed, Process process, PendingFinding probe)
            throws IOException, InterruptedException {
        ByteArrayOutputStream kept = new ByteArrayOutputStream();
        byte[] buffer = new byte[PIPE_BYTES];
        long pauseMillis = 0;
        boolean ended = false;
        while (!ended && !probe.isDone()) {
            ended = process.waitFor(pauseMillis, TimeUnit.MILLISECONDS);
            int count = printed.readNBytes(buffer, 0, Math.min(printed.available(), buffer.length));
            kept.write(buffer, 0, Math.min(count, MAX_KEPT_BYTES - kept.size()));
            probe.note(kept.toString(UTF_8).strip());
            pauseMillis = count > 0 ? 0 : Math.min(pauseMillis + 1, MAX_PAUSE_MILLIS);
        }
        return OF_THE_WRAPPER.matcher(probe.soFar()).replaceAll("");
    }

    private static Finding finding(int exitCode, String output) {
        String said = output.isEmpty() ? "exit code " + exitCode : output;
        return switch (exitCode) {
            case 0 -> Finding.passing(said);
            case 1 -> Finding.warning(said);
            default -> Finding.critical(said);
        };
    }
}
