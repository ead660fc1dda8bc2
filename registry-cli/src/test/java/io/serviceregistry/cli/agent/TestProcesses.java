package io.serviceregistry.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.core.ConditionFactory;

/** Waits for and signals processes that tests start, including indirect children. Linux only. */
public final class TestProcesses {
    private TestProcesses() {}

    /** Returns an Awaitility condition with a long timeout and a short poll interval. */
    public static ConditionFactory eventually() {
        return await().pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptions();
    }

    /** Waits until a process has written its pid to a file, and returns the pid. */
    public static long awaitPid(Path file) throws IOException {
        eventually().untilAsserted(() -> assertThat(file).content().endsWith("\n"));
        return Long.parseLong(Files.readString(file).strip());
    }

    /** Waits until a process has exited. Checks /proc/PID/exe, because Java reports an unreaped zombie as alive. */
    public static void awaitExit(long pid) {
        eventually()
                .untilAsserted(() -> assertThat(Files.exists(Path.of("/proc/" + pid + "/exe")))
                        .isFalse());
    }

    static void signal(String name, Process process) throws IOException, InterruptedException {
        signal(name, process.pid());
    }

    /** Sends a signal to a process, or to a process group if the id is negative. */
    public static void signal(String name, long id) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("bash", "-c", "kill -" + name + " -- " + id)
                        .start()
                        .waitFor())
                .isZero();
    }
}
