package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.testkit.Member;
import io.serviceregistry.testkit.NodeJava;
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
record NodeCommand(Path directory) {
    // Without ExitOnOutOfMemoryError, so that tests see the node's own handling of errors.
    private static final NodeJava JAVA = NodeJava.ofCheckout(
                    Path.of("..").toAbsolutePath().normalize())
            .withFlags(List.of("-XX:TieredStopAtLevel=1", "-Xmx256m"))
            .withClassArchive();

    /** How a process ended. */
    record Ended(int exitCode, List<String> errorLines) {}

    /** A configuration with free ports, of node n1 of the cluster "test". */
    Path config(String data, String more) throws IOException {
        return config(data, FreePorts.find(3), more);
    }

    /** A configuration with these ports for clients, nodes and Raft. */
    Path config(String data, List<Integer> ports, String more) throws IOException {
        Member member = Member.of("n1", "127.0.0.1", ports);
        String yaml = member.yaml("test", List.of(member), directory.resolve(data)) + more;
        return Files.writeString(directory.resolve("node.yaml"), yaml);
    }

    /** Runs a node, or whatever these arguments make of it, to its end. */
    Ended run(String... arguments) throws IOException, InterruptedException {
        return end(start(Main.class, arguments));
    }

    /** Starts a program that is in the tests or in the node; its standard output goes to a file. */
    Process start(Class<?> program, String... arguments) throws IOException {
        return command(program, arguments).redirectOutput(output().toFile()).start();
    }

    /** A program to be started; unless told otherwise, its standard output is a pipe. */
    ProcessBuilder command(Class<?> program, String... arguments) {
        NodeJava java = JAVA.withMain(
                program.getName(), Path.of("target", "test-classes").toAbsolutePath());
        return new ProcessBuilder(java.command(arguments)).redirectError(errors().toFile());
    }

    /** Waits until a node that was just started listens. */
    void awaitListening(Process node) {
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            assertThat(node.isAlive()).isTrue();
            assertThat(output()).content().contains("listens");
        });
    }

    /** Waits for the end of a process. */
    Ended end(Process process) throws IOException, InterruptedException {
        try {
            assertThat(process.waitFor(90, TimeUnit.SECONDS))
                    .as("it ends by itself")
                    .isTrue();
        } finally {
            process.destroyForcibly();
        }
        return new Ended(process.exitValue(), Files.readAllLines(errors(), StandardCharsets.UTF_8));
    }

    /** What the last one said on standard output. */
    Path output() {
        return directory.resolve("stdout");
    }

    private Path errors() {
        return directory.resolve("stderr");
    }
}
