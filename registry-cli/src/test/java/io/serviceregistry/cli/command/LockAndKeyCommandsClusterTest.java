package io.serviceregistry.cli.command;

import static io.serviceregistry.cli.agent.TestProcesses.awaitPid;
import static io.serviceregistry.cli.agent.TestProcesses.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.Main;
import io.serviceregistry.cli.testkit.RunningCommand;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.node.boot.EmbeddedRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands for locks and keys against a real node. {@code lock} runs in a JVM of its own, without the launcher. */
class LockAndKeyCommandsClusterTest {
    private static EmbeddedRegistry registry;

    @TempDir
    private Path folder;

    private final List<Process> started = new ArrayList<>();

    @BeforeAll
    static void start() {
        registry = EmbeddedRegistry.start();
    }

    @AfterAll
    static void stop() {
        registry.close();
    }

    @AfterEach
    void killProcesses() {
        started.forEach(Process::destroyForcibly);
    }

    @Test
    void commandGetsTheTokenAndSignalsAndItsExitCodeIsReturned() throws Exception {
        Process holder = lock("job", "trap 'exit 42' TERM; echo $REGISTRY_LOCK_TOKEN >token; sleep 300 & wait");
        long token = awaitPid(folder.resolve("token"));
        assertThat(run(0, "locks job -o json")).contains("\"token\":" + token);
        run(0, "kv put fenced 1 --if-held job=" + token);
        assertThat(exitCode(lock("job", "touch ran", "--try"))).isEqualTo(8);

        holder.destroy();
        assertThat(exitCode(holder)).isEqualTo(42);
        assertThat(run(1, "kv put fenced 2 --if-held job=" + token + " -o json"))
                .contains("CONDITION_FAILED");
        assertThat(folder.resolve("ran")).doesNotExist();
    }

    @Test
    void putStoresItsArgumentsLiterallyAndWarnsIfConsulDiffers() {
        String key = "/lead";
        String value = "-h db1";
        try (RunningCommand put = new RunningCommand(
                new SystemCliClock(),
                List.of("kv", "put", "--timeout=60s", "--address=" + registry.address(), "--", key, value))) {
            assertThat(put.awaitExit()).isZero();
            assertThat(put.printed().err()).contains("Consul clients cannot read");
        }
        assertThat(run(0, "kv get " + key)).isEqualTo(value);
    }

    @Test
    void failedConditionIsReportedByItsOption() {
        run(0, "kv put existing 1");
        assertThat(run(1, "kv put existing 2 --if-revision 0")).contains("the key existing already exists");
        assertThat(run(1, "kv delete existing --if-revision 1")).contains("--if-revision 1: the key existing has");
        assertThat(run(1, "kv put absent 1 --if-revision 0 --if-held free=1")).contains("--if-held free=1: the lock");
    }

    @Test
    void importedKeysAreExportedUnchanged() throws IOException {
        String export = IntStream.range(1000, 2100)
                .mapToObj(
                        number -> "  {\"key\":\"k/" + number + "\",\"flags\":18446744073709551615,\"value\":\"b2s=\"}")
                .collect(Collectors.joining(",\n", "[\n", "\n]\n"));
        assertThat(run(0, "kv import -n moved @" + Files.writeString(folder.resolve("in"), export)))
                .contains("Imported 1100 keys");
        assertThat(run(0, "kv export -n moved")).isEqualTo(export);
        assertThat(run(0, "kv get -n moved k/1000")).isEqualTo("ok");
        run(0, "kv delete -n moved --prefix k/");
        run(3, "kv get -n moved k/1000");
    }

    private Process lock(String name, String script, String... options) throws IOException {
        ProcessBuilder java = new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "lock",
                name,
                "--address=" + registry.address(),
                "--timeout=60s");
        java.command().addAll(List.of(options));
        java.command().addAll(List.of("--", "bash", "-c", script));
        java.environment().keySet().removeIf(variable -> variable.startsWith("REGISTRY_"));
        Process process = java.directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(
                        ProcessBuilder.Redirect.appendTo(folder.resolve("log").toFile()))
                .start();
        started.add(process);
        return process;
    }

    private static int exitCode(Process process) {
        eventually().until(() -> !process.isAlive());
        return process.exitValue();
    }

    private static String run(int exitCode, String line) {
        try (RunningCommand command = new RunningCommand(
                new SystemCliClock(), List.of((line + " --timeout 60s --address " + registry.address()).split(" ")))) {
            assertThat(command.awaitExit())
                    .as(() -> line + ": " + command.printed().err())
                    .isEqualTo(exitCode);
            return exitCode == 0 ? command.printed().out() : command.printed().err();
        }
    }
}
