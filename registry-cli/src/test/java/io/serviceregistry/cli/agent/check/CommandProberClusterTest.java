package io.serviceregistry.cli.agent.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.checks.Finding;
import io.serviceregistry.checks.Health;
import io.serviceregistry.checks.PendingFinding;
import io.serviceregistry.checks.Prober;
import io.serviceregistry.cli.agent.Processes;
import io.serviceregistry.cli.agent.definition.Question;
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
class CommandProberClusterTest {
    private final Path folder;

    CommandProberClusterTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @ParameterizedTest
    @CsvSource({
        "echo fine, PASSING, fine",
        "echo low >&2; exit 1, WARNING, low",
        "cat; exit 2, CRITICAL, exit code 2",
        "kill -9 0, CRITICAL, exit code 137"
    })
    void theExitCodeIsTheResult(String line, Health health, String output) throws Exception {
        assertThat(probe(line).get()).isEqualTo(new Finding(health, output));
    }

    @Test
    void aProgramThatIsMissingIsNamedWithoutTheWrapper() throws Exception {
        assertThat(probe(List.of("no-such-program")).get().output()).startsWith("no-such-program: ");
    }

    @Test
    void whatAHangingCommandHasPrintedIsThereForItsTimeOut() {
        PendingFinding probe = probe("echo started; sleep 300");
        try {
            Processes.soon().untilAsserted(() -> assertThat(probe.soFar()).isEqualTo("started"));
        } finally {
            probe.cancel(false);
        }
    }

    @Test
    void tenMegabytesAreCut() throws Exception {
        assertThat(probe("head -c 10000000 /dev/zero | tr '\\0' x").get())
                .isEqualTo(Finding.passing("x".repeat(Finding.MAX_OUTPUT)));
    }

    @Test
    void whatACommandLeavesBehindEndsWithIt() throws Exception {
        assertThat(probe("sleep 300 & echo $! >pid").get().health()).isEqualTo(Health.PASSING);

        Processes.awaitEnd(Processes.awaitPid(folder.resolve("pid")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "trap '' TERM; echo $$ >pid; exec sleep 300",
                "(sleep 300 & echo $! >pid); sleep 300",
                "setsid sh -c 'echo $$ >pid; exec sleep 300' & wait",
                "echo $$ >pid; exec yes"
            })
    void aCommandThatHangsEndsWithAllThatItStarted(String line) throws IOException {
        Future<Finding> probe = probe(line);
        long pid = Processes.awaitPid(folder.resolve("pid"));

        assertThat(probe.cancel(false)).isTrue();

        Processes.awaitEnd(pid);
    }

    @Test
    void aLackOfThreadsIsLoggedOnceAndIsNoFinding() {
        List<String> log = new ArrayList<>();
        Prober prober = new CommandProber(
                new Question.Command(List.of("true"), folder),
                task -> {
                    throw new OutOfMemoryError("unable to create native thread");
                },
                log::add);

        assertThatThrownBy(prober.probe()::get).hasCauseInstanceOf(RejectedExecutionException.class);
        assertThat(prober.probe()).isCompletedExceptionally();
        assertThat(log).hasSize(1);
    }

    private PendingFinding probe(String line) {
        return probe(List.of("sh", "-c", line));
    }

    private PendingFinding probe(List<String> words) {
        return new CommandProber(new Question.Command(words, folder), task -> new Thread(task).start(), said -> {})
                .probe();
    }
}
