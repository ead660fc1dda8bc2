package io.serviceregistry.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.core.ConditionFactory;

/** Processes that tests start by way of others, on Linux. */
public final class Processes {
    private Processes() {}

    /** Patient, and quick when all is well. */
    public static ConditionFactory soon() {
        return await().pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptions();
    }

    /** The number that a process writes to a file. */
    public static long awaitPid(Path file) throws IOException {
        soon().untilAsserted(() -> assertThat(file).content().endsWith("\n"));
        return Long.parseLong(Files.readString(file).strip());
    }

    /** An orphan that nobody reaps is alive to Java, but has no program any more. */
    public static void awaitEnd(long pid) {
        soon().untilAsserted(() ->
                assertThat(Files.exists(Path.of("/proc/" + pid + "/exe"))).isFalse());
    }

    static void signal(String name, Process process) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("bash", "-c", "kill -" + name + ' ' + process.pid())
                        .start()
                        .waitFor())
                .isZero();
    }
}
