package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.testkit.DisposableCluster;
import io.serviceregistry.testkit.MemberAddresses;
import io.serviceregistry.testkit.NodeJvmCommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Runs the packaged node as a single-node cluster, for tests of its command line, output streams and exit codes.
 *
 * @param directory holds the configuration, data and output
 */
record NodeProcessRunner(Path directory) {
    // Without ExitOnOutOfMemoryError, so that tests see the node's own handling of errors.
    private static final NodeJvmCommand JAVA = NodeJvmCommand.ofCheckout(
                    Path.of("..").toAbsolutePath().normalize())
            .withFlags(List.of("-XX:TieredStopAtLevel=1", "-Xmx256m"))
            .withClassArchive();

    /** The exit code and standard error lines of a process. */
    record ExitResult(int exitCode, List<String> errorLines) {}

    /** Writes a configuration file with free ports for node n1 of the cluster "test", and returns its path. */
    Path config(String data, String more) throws IOException {
        return config(data, FreePorts.find(3), more);
    }

    /** Writes a configuration file with the given gRPC, peer and Raft ports, and returns its path. */
    Path config(String data, List<Integer> ports, String more) throws IOException {
        MemberAddresses member = MemberAddresses.of("n1", "127.0.0.1", ports);
        String yaml = member.yaml("test", List.of(member), directory.resolve(data)) + more;
        return Files.writeString(directory.resolve("node.yaml"), yaml);
    }

    /** Runs the node's main class with the given arguments, and waits for it to exit. */
    ExitResult run(String... arguments) throws IOException, InterruptedException {
        return awaitExit(start(Main.class, arguments));
    }

    /** Starts a main class of the node or of the tests, with standard output redirected to {@link #output}. */
    Process start(Class<?> program, String... arguments) throws IOException {
        return command(program, arguments).redirectOutput(output().toFile()).start();
    }

    /** Returns a process builder for a main class. Standard output is a pipe unless the caller redirects it. */
    ProcessBuilder command(Class<?> program, String... arguments) {
        NodeJvmCommand java = JAVA.withMain(
                program.getName(), Path.of("target", "test-classes").toAbsolutePath());
        ProcessBuilder builder = new ProcessBuilder(java.command(arguments));
        builder.environment().putAll(DisposableCluster.environment(""));
        return builder.redirectError(errors().toFile());
    }

    /** Waits until a newly started node logs that it is listening. */
    void awaitListening(Process node) {
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            assertThat(node.isAlive()).isTrue();
            assertThat(output()).content().contains("is listening");
        });
    }

    /** Waits for a process to exit. Kills it and fails if it does not exit in time. */
    ExitResult awaitExit(Process process) throws IOException, InterruptedException {
        try {
            assertThat(process.waitFor(90, TimeUnit.SECONDS))
                    .as("it ends by itself")
                    .isTrue();
        } finally {
            process.destroyForcibly();
        }
        return new ExitResult(process.exitValue(), Files.readAllLines(errors(), StandardCharsets.UTF_8));
    }

    /** Returns the file with the standard output of the most recent process. */
    Path output() {
        return directory.resolve("stdout");
    }

    private Path errors() {
        return directory.resolve("stderr");
    }
}
