package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.boot.FatalErrorInjector.Fault;
import io.serviceregistry.node.boot.NodeProcessRunner.ExitResult;
import io.serviceregistry.node.datadir.DataDirectory;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.raft.InvalidLogEntryWriter;
import io.serviceregistry.node.testkit.LongForm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node process exits after a fatal error, with a one-line message and the exit code for that kind of error. */
class FailStopClusterTest {
    /** Short shutdown timeouts, so that a hanging shutdown does not slow down the test. */
    private static final String SHORT_STOP_TIMEOUTS = "stop: {drain: 0ms, leadership: 0ms, close: 1s}\n";

    @TempDir
    private Path directory;

    @Test
    void exitsIfALogEntryCannotBeDecoded() throws Exception {
        List<Integer> ports = FreePorts.find(3);
        Path data = directory.resolve("data");
        DataDirectory.open(data, "test", "n1").close();
        InvalidLogEntryWriter.write(data.resolve("raft"), "test", "127.0.0.1:" + ports.get(2), "no entry of ours");
        ExitResult result =
                nodes().run("--config", nodes().config("data", ports, "").toString());
        assertFault(result, ExitCode.FAULT, "cannot apply entry ", "CorruptLogException");
        assertThat(Files.readAllLines(nodes().output()).stream().filter(line -> line.contains("ERROR")))
                .as("one message in the log")
                .singleElement()
                .asString()
                .contains("cannot apply entry ", "CorruptLogException", "exit code 70");
    }

    @Test
    void exitsIfAThreadDies() throws Exception {
        assertFault(
                run(Fault.A_THREAD_DIES),
                ExitCode.FAULT,
                "uncaught exception in thread planted",
                "IllegalStateException: boom");
    }

    @Test
    void exitsIfAThreadRunsOutOfMemory() throws Exception {
        assertFault(run(Fault.OUT_OF_MEMORY), ExitCode.FAULT, "OutOfMemoryError");
    }

    @Test
    @LongForm
    void exitsIfAThreadDiesWhileLoggingIsBlocked() throws Exception {
        Process process = nodes().command(FatalErrorInjector.class, Fault.THE_LOG_IS_STUCK.name(), config().toString())
                .start(); // standard output is a pipe that is never read
        assertFault(
                nodes().awaitExit(process),
                ExitCode.FAULT,
                "uncaught exception in thread",
                "IllegalStateException: boom");
    }

    @Test
    void exitsIfRatisClosesTheMember() throws Exception {
        assertFault(run(Fault.RATIS_CLOSES), ExitCode.RAFT_CLOSED, "Ratis has closed this node's Raft member");
    }

    @Test
    @LongForm
    void exitsIfTheLeaderNeverBecomesReady() throws Exception {
        // By default, the node would report the hanging log writer as a failed disk first.
        Path config = nodes().config("data", SHORT_STOP_TIMEOUTS + "disk: {failed-after: 1h}\n");
        Process process = nodes().start(FatalErrorInjector.class, Fault.THE_LOG_WRITER_HANGS.name(), config.toString());
        nodes().awaitListening(process);

        assertFault(nodes().awaitExit(process), ExitCode.NOT_LEADING, "does not become ready", "stepping down");
    }

    @Test
    @LongForm
    void exitsIfShutdownHangs() throws Exception {
        Process process = start(Fault.THE_LOG_WRITER_HANGS);
        nodes().awaitListening(process);
        process.destroy();
        assertFault(
                nodes().awaitExit(process),
                ExitCode.STOP_TIMEOUT,
                "graceful shutdown failed",
                "closing timed out after");
    }

    @Test
    void exitsWithZeroAfterAGracefulShutdown() throws Exception {
        Process process = nodes().start(Main.class, "--config", config().toString());
        nodes().awaitListening(process);
        process.destroy();
        assertThat(nodes().awaitExit(process)).isEqualTo(new ExitResult(ExitCode.OK.number(), List.of()));
    }

    private ExitResult run(Fault fault) throws IOException, InterruptedException {
        return nodes().awaitExit(start(fault));
    }

    private Process start(Fault fault) throws IOException {
        return nodes().start(FatalErrorInjector.class, fault.name(), config().toString());
    }

    private static void assertFault(ExitResult result, ExitCode code, String... words) {
        assertThat(result.errorLines().stream().filter(line -> line.startsWith("registry-node: ")))
                .as("one line for the operator, in %s", result.errorLines())
                .singleElement()
                .asString()
                .contains(words)
                .endsWith("; terminating with exit code " + code.number());
        assertThat(result.exitCode()).isEqualTo(code.number());
    }

    private Path config() throws IOException {
        return nodes().config("data", SHORT_STOP_TIMEOUTS);
    }

    private NodeProcessRunner nodes() {
        return new NodeProcessRunner(directory);
    }
}
