package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.boot.NodeCommand.Ended;
import io.serviceregistry.node.boot.PlantedFault.Fault;
import io.serviceregistry.node.directory.DataDirectory;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.raft.ForeignEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node process exits after a fatal error, with a one-line message and the exit code for that kind of error. */
class FailStopClusterTest {
    /** Short shutdown timeouts, so that a hanging shutdown does not slow down the test. */
    private static final String STOP_SOON = "stop: {drain: 0ms, leadership: 0ms, close: 1s}\n";

    @TempDir
    private Path directory;

    @Test
    void anEntryThatCannotBeDecoded() throws Exception {
        List<Integer> ports = FreePorts.find(3);
        Path data = directory.resolve("data");
        DataDirectory.open(data, "test", "n1").close();
        ForeignEntry.write(data.resolve("raft"), "test", "127.0.0.1:" + ports.get(2), "no entry of ours");
        Ended ended = nodes().run("--config", nodes().config("data", ports, "").toString());
        assertFault(ended, ExitCode.FAULT, "cannot apply entry ", "CorruptLogException");
        assertThat(Files.readAllLines(nodes().output()).stream().filter(line -> line.contains("ERROR")))
                .as("one message in the log")
                .singleElement()
                .asString()
                .contains("cannot apply entry ", "CorruptLogException", "exit code 70");
    }

    @Test
    void aThreadThatDies() throws Exception {
        assertFault(
                run(Fault.A_THREAD_DIES),
                ExitCode.FAULT,
                "uncaught exception in thread planted",
                "IllegalStateException: boom");
    }

    @Test
    void aThreadThatRunsOutOfMemory() throws Exception {
        assertFault(run(Fault.OUT_OF_MEMORY), ExitCode.FAULT, "OutOfMemoryError");
    }

    @Test
    void aThreadThatDiesWhileTheLogIsStuck() throws Exception {
        Process process = nodes().command(PlantedFault.class, Fault.THE_LOG_IS_STUCK.name(), config().toString())
                .start(); // standard output is a pipe that is never read
        assertFault(
                nodes().end(process), ExitCode.FAULT, "uncaught exception in thread", "IllegalStateException: boom");
    }

    @Test
    void aMemberThatRatisCloses() throws Exception {
        assertFault(run(Fault.RATIS_CLOSES), ExitCode.RAFT_CLOSED, "Ratis has closed this node's Raft member");
    }

    @Test
    void aLeaderThatNeverBecomesReady() throws Exception {
        assertFault(run(Fault.THE_LOG_WRITER_HANGS), ExitCode.NOT_LEADING, "does not become ready", "stepping down");
    }

    @Test
    void aStopThatHangs() throws Exception {
        Process process = start(Fault.THE_LOG_WRITER_HANGS);
        nodes().awaitListening(process);
        process.destroy();
        assertFault(nodes().end(process), ExitCode.STOP_TIMEOUT, "graceful shutdown failed", "closing timed out after");
    }

    @Test
    void aStopAsAskedIsNoFault() throws Exception {
        Process process = nodes().start(Main.class, "--config", config().toString());
        nodes().awaitListening(process);
        process.destroy();
        assertThat(nodes().end(process)).isEqualTo(new Ended(ExitCode.OK.number(), List.of()));
    }

    private Ended run(Fault fault) throws IOException, InterruptedException {
        return nodes().end(start(fault));
    }

    private Process start(Fault fault) throws IOException {
        return nodes().start(PlantedFault.class, fault.name(), config().toString());
    }

    private static void assertFault(Ended ended, ExitCode code, String... words) {
        assertThat(ended.errorLines().stream().filter(line -> line.startsWith("registry-node: ")))
                .as("one line for the operator, in %s", ended.errorLines())
                .singleElement()
                .asString()
                .contains(words)
                .endsWith("; terminating with exit code " + code.number());
        assertThat(ended.exitCode()).isEqualTo(code.number());
    }

    private Path config() throws IOException {
        return nodes().config("data", STOP_SOON);
    }

    private NodeCommand nodes() {
        return new NodeCommand(directory);
    }
}
