package io.serviceregistry.cli.agent.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.checks.HealthProber;
import io.serviceregistry.checks.ProbeFuture;
import io.serviceregistry.checks.ProbeResult;
import io.serviceregistry.checks.ProbeStatus;
import io.serviceregistry.cli.agent.TestProcesses;
import io.serviceregistry.cli.definition.CheckKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests command checks with real processes. */
@Timeout(120)
@EnabledOnOs(OS.LINUX)
class ScriptCheckProberClusterTest {
    private final Path folder;

    ScriptCheckProberClusterTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @ParameterizedTest
    @CsvSource({
        "echo fine, PASSING, fine",
        "echo low >&2; exit 1, WARNING, low",
        "cat; exit 2, CRITICAL, exit code 2",
        "kill -9 0, CRITICAL, exit code 137"
    })
    void theExitCodeIsTheResult(String line, ProbeStatus health, String output) throws Exception {
        assertThat(probe(line).get()).isEqualTo(new ProbeResult(health, output));
    }

    @Test
    void reportsAMissingProgramWithoutTheWrapperPrefix() throws Exception {
        assertThat(probe(List.of("no-such-program")).get().output()).startsWith("no-such-program: ");
    }

    @Test
    void partialOutputOfAHangingCommandIsAvailable() {
        ProbeFuture probe = probe("echo started; sleep 300");
        try {
            TestProcesses.eventually()
                    .untilAsserted(() -> assertThat(probe.progressText()).isEqualTo("started"));
        } finally {
            probe.cancel(false);
        }
    }

    @Test
    void truncatesLargeOutput() throws Exception {
        assertThat(probe("head -c 10000000 /dev/zero | tr '\\0' x").get())
                .isEqualTo(ProbeResult.passing("x".repeat(ProbeResult.MAX_OUTPUT)));
    }

    @Test
    void killsBackgroundProcessesWhenTheCommandExits() throws Exception {
        assertThat(probe("sleep 300 & echo $! >pid").get().health()).isEqualTo(ProbeStatus.PASSING);

        TestProcesses.awaitExit(TestProcesses.awaitPid(folder.resolve("pid")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "trap '' TERM; echo $$ >pid; exec sleep 300",
                "(sleep 300 & echo $! >pid); sleep 300",
                "setsid sh -c 'echo $$ >pid; exec sleep 300' & wait",
                "echo $$ >pid; exec yes"
            })
    void cancellingKillsTheCommandAndItsDescendants(String line) throws IOException {
        Future<ProbeResult> probe = probe(line);
        long pid = TestProcesses.awaitPid(folder.resolve("pid"));

        assertThat(probe.cancel(false)).isTrue();

        TestProcesses.awaitExit(pid);
    }

    @Test
    void threadExhaustionIsLoggedOnceAndYieldsNoResult() {
        List<String> log = new ArrayList<>();
        HealthProber prober = new ScriptCheckProber(
                new CheckKind.Command(List.of("true"), folder),
                task -> {
                    throw new OutOfMemoryError("unable to create native thread");
                },
                log::add);

        assertThatThrownBy(prober.probe()::get).hasCauseInstanceOf(RejectedExecutionException.class);
        assertThat(prober.probe()).isCompletedExceptionally();
        assertThat(log).hasSize(1);
    }

    private ProbeFuture probe(String line) {
        return probe(List.of("sh", "-c", line));
    }

    private ProbeFuture probe(List<String> words) {
        return new ScriptCheckProber(
                        new CheckKind.Command(words, folder), task -> new Thread(task).start(), message -> {})
                .probe();
    }
}
