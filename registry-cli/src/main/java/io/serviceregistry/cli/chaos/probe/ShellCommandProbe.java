package io.serviceregistry.cli.chaos.probe;

import io.serviceregistry.cli.output.HumanDuration;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Runs a command with {@code sh}, which succeeds if it exits with 0 in time. The start of its standard error describes a failure. */
public record ShellCommandProbe(String description) implements ApplicationProbe {
    private static final long DRAIN_INTERVAL_MILLIS = 20;

    public ShellCommandProbe {
        if (description.isBlank()) {
            throw new IllegalArgumentException("--probe-command: empty (expected: a shell command)");
        }
    }

    @Override
    public Optional<String> call(Duration timeout) throws InterruptedException {
        try {
            Process process = new ProcessBuilder("sh", "-c", description)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            try {
                process.getOutputStream().close();
                return await(process, timeout);
            } finally {
                List<ProcessHandle> children =
                        process.isAlive() ? process.descendants().toList() : List.of();
                process.destroyForcibly();
                children.forEach(ProcessHandle::destroyForcibly);
            }
        } catch (IOException e) {
            return Optional.of("the command cannot be run: " + e.getMessage());
        }
    }

    /** Reads only the available bytes, because a background child may keep the pipe open. */
    private static Optional<String> await(Process process, Duration timeout) throws IOException, InterruptedException {
        ByteArrayOutputStream start = new ByteArrayOutputStream();
        InputStream errors = process.getErrorStream();
        CompletableFuture<Boolean> deadline =
                new CompletableFuture<Boolean>().completeOnTimeout(true, timeout.toMillis(), TimeUnit.MILLISECONDS);
        while (!deadline.isDone()) {
            boolean exited = process.waitFor(DRAIN_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
            byte[] bytes = errors.readNBytes(errors.available());
            start.write(bytes, 0, Math.min(bytes.length, MAX_DETAIL_BYTES - start.size()));
            if (exited) {
                return process.exitValue() == 0
                        ? Optional.empty()
                        : Optional.of(
                                "exit code " + process.exitValue() + ' ' + start.toString(StandardCharsets.UTF_8));
            }
        }
        return Optional.of("no exit within " + HumanDuration.format(timeout));
    }
}
