package io.serviceregistry.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.cli.testkit.ManualClock;
import io.serviceregistry.cli.time.PollingDeadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Verifies that signals reach only the process that the pid file identifies. */
class StartedProcessHandleTest {

    @TempDir
    Path temporary = Path.of("");

    private Path pidFile = Path.of("");
    private String marker = "";
    private @Nullable Process process;

    @BeforeEach
    void startProcessWithMarkerArgument() throws IOException {
        pidFile = temporary.resolve("node.pid");
        marker = Files.writeString(temporary.resolve("node.yaml"), "").toString();
        process = new ProcessBuilder("tail", "-f", marker).start();
        new PidFile(process().pid(), started(), "").write(pidFile);
    }

    @AfterEach
    void killProcess() {
        process().destroyForcibly();
    }

    @Test
    void aHungCommandTimesOut() {
        assertThatThrownBy(() -> StartedProcessHandle.run(List.of("tail", "-f", marker), Duration.ofMillis(1)))
                .isInstanceOf(IOException.class)
                .hasMessage("tail timed out");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void findsTheProcessByItsTicksAfterAStepOfTheWallClock() throws IOException {
        long pid = process().pid();
        new PidFile(pid, started().minus(Duration.ofHours(1)), PidFile.ticksOf(pid)).write(pidFile);
        assertThat(StartedProcessHandle.find(pidFile, marker)).isPresent();
        new PidFile(pid, started(), PidFile.ticksOf(ProcessHandle.current().pid())).write(pidFile);
        assertThat(StartedProcessHandle.find(pidFile, marker)).isEmpty();
    }

    @Test
    void findsTheStartedProcess() {
        assertThat(StartedProcessHandle.find(pidFile, marker))
                .map(StartedProcessHandle::pid)
                .contains(process().pid());
    }

    @Test
    void ignoresAProcessThatReusesThePid() throws IOException {
        new PidFile(process().pid(), started().minus(Duration.ofSeconds(10)), "").write(pidFile);
        assertThat(StartedProcessHandle.find(pidFile, marker)).isEmpty();
    }

    @Test
    void ignoresAProcessWithoutTheMarkerArgument() {
        assertThat(StartedProcessHandle.find(pidFile, "/another/node.yaml")).isEmpty();
    }

    @Test
    void ignoresAMalformedOrMissingPidFile() throws IOException {
        Files.writeString(pidFile, "pid=" + process().pid() + "\n");
        assertThat(StartedProcessHandle.find(pidFile, marker)).isEmpty();
        Files.writeString(pidFile, "\u0000\u0000");
        assertThat(StartedProcessHandle.find(pidFile, marker)).isEmpty();
        Files.delete(pidFile);
        assertThat(StartedProcessHandle.find(pidFile, marker)).isEmpty();
    }

    @Test
    void pausesAndResumes() {
        StartedProcessHandle owned = StartedProcessHandle.find(pidFile, marker).orElseThrow();
        assertThat(owned.isPaused()).isFalse();
        owned.pause();
        assertThat(patience().await(owned::isPaused)).isTrue();
        owned.resume();
        assertThat(patience().await(() -> !owned.isPaused())).isTrue();
    }

    @Test
    void doesNotFindAKilledProcess() throws InterruptedException {
        StartedProcessHandle.find(pidFile, marker).orElseThrow().kill();
        assertThat(process().waitFor(1, TimeUnit.MINUTES)).isTrue();
        assertThat(StartedProcessHandle.find(pidFile, marker)).isEmpty();
    }

    private static PollingDeadline patience() {
        return PollingDeadline.of(ManualClock.forRealProcesses(), Duration.ofMinutes(1), Duration.ofMillis(50));
    }

    private Process process() {
        return Objects.requireNonNull(process);
    }

    private Instant started() {
        return process().info().startInstant().orElseThrow();
    }
}
