package io.serviceregistry.examples;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** An example service that runs as a child process, started by the same script that users run. Stops only its own process. */
final class ExampleProcess implements AutoCloseable {
    private static final Path SCRIPT = Path.of("bin/example").toAbsolutePath();

    private final Process process;
    private final Path out;

    /** Starts the example service, and redirects its output to a new file in {@code folder}. */
    ExampleProcess(Path folder, String... args) {
        List<String> command = new ArrayList<>(List.of(SCRIPT.toString()));
        command.addAll(List.of(args));
        try {
            out = Files.createTempFile(folder, args[0] + '-', ".out");
            ProcessBuilder builder =
                    new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(out.toFile());
            builder.environment().put("EXAMPLE_NO_BUILD", "1");
            builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
            process = builder.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the complete lines that the process has printed so far. */
    List<String> lines() {
        try {
            String text = Files.readString(out);
            return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends SIGKILL, so that the process cannot deregister or notify its callers. */
    void kill() {
        process.destroyForcibly();
    }

    /** Sends SIGTERM, waits for the process to exit, and returns its exit code. */
    int terminate() {
        process.destroy();
        await().atMost(Duration.ofMinutes(3)).until(() -> !process.isAlive());
        return process.exitValue();
    }

    @Override
    public void close() {
        kill();
    }
}
