package io.serviceregistry.cli;

import static io.serviceregistry.cli.agent.TestProcesses.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.serviceregistry.cli.agent.TestProcesses;
import io.serviceregistry.cli.testkit.SmallDisks;
import io.serviceregistry.node.boot.EmbeddedRegistry;
import io.serviceregistry.testkit.SmallDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the launcher as process 1 of a PID namespace, with its log, home directory and temporary files on a full disk. */
@Timeout(180)
@EnabledOnOs(OS.LINUX)
class FirstProcessIntegrationTest {
    /** Leaves an orphan that exits once it was adopted, and reports whether it is reaped. A zombie still has its entry in /proc. */
    private static final String LEAVES_AN_ORPHAN = """
        pid=$(sh -c 'while kill -0 $$; do sleep 0.05; done >/dev/null 2>&1 & echo $!')
        while [ -e /proc/$pid ]; do sleep 0.05; done
        touch reaped
        [ $# = 0 ] || exec sleep 600
        """;

    private static EmbeddedRegistry registry;

    @TempDir
    private Path folder;

    private SmallDisk disk;
    private final List<Process> containers = new ArrayList<>();

    @BeforeAll
    static void start() {
        registry = EmbeddedRegistry.start();
    }

    @BeforeEach
    void prepare() throws Exception {
        assumeTrue(
                new ProcessBuilder("sh", "-c", "unshare -pf --mount-proc true")
                                .start()
                                .waitFor()
                        == 0,
                "SKIPPED: cannot create a PID namespace");
        disk = SmallDisks.mountOrSkip(folder.resolve("disk"));
        disk.fill();
        Files.writeString(folder.resolve("job"), LEAVES_AN_ORPHAN);
        Files.writeString(folder.resolve("in"), "{{^service absent}}none{{/service}}");
        Files.writeString(
                folder.resolve("db.yaml"), "services: [{service: db, id: a, check: {command: sh job, timeout: 1m}}]");
    }

    @AfterEach
    void cleanUp() {
        containers.forEach(container -> container.destroyForcibly().onExit().join());
        if (disk != null) {
            disk.close();
        }
    }

    @AfterAll
    static void stop() {
        registry.close();
    }

    @ParameterizedTest
    @CsvSource({
        "agent --config db.yaml, USR1, 0",
        "template in:out --reload \"sh job\", INT, 130",
        "lock nightly -- sh job stay, TERM, 143",
        "register --keep-alive --id a worker -- sh job stay, TERM, 143"
    })
    void reapsOrphansAndPassesOnSignalsAndTheExitCode(String arguments, String signal, int exitCode) throws Exception {
        Process container = start(arguments);
        eventually().untilAsserted(() -> assertThat(folder.resolve("reaped")).exists());

        TestProcesses.signal(
                signal, container.children().findAny().orElseThrow().pid());

        assertThat(container.waitFor()).isEqualTo(exitCode);
    }

    @Test
    void passesOnTheExitCodeOfAJobAndOfAnError() throws Exception {
        assertThat(start("lock brief -- sh -c 'exit 42'").waitFor()).isEqualTo(42);
        assertThat(start("agent").waitFor()).isEqualTo(2);
    }

    private Process start(String arguments) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                        "bash",
                        "-c",
                        "exec env --default-signal unshare -pf --kill-child --mount-proc \"$0\" " + arguments,
                        Path.of("bin/registryctl").toAbsolutePath().toString())
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("disk/log").toFile());
        String full = folder.resolve("disk").toString();
        builder.environment().keySet().removeIf(name -> name.startsWith("REGISTRY_") || name.startsWith("XDG_"));
        builder.environment().put("REGISTRY_ADDRESSES", registry.address());
        builder.environment().put("REGISTRY_CLASS_ARCHIVE", "off");
        builder.environment().put("REGISTRYCTL_NO_BUILD", "1");
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("JDK_JAVA_OPTIONS", "-Djava.io.tmpdir=" + full);
        builder.environment().put("HOME", full);
        builder.environment().put("TMPDIR", full);
        Process container = builder.start();
        containers.add(container);
        return container;
    }
}
