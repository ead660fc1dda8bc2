package io.serviceregistry.node.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests which CI lanes (groups of tests) {@code .ci/run} starts, with fake lanes. */
@EnabledOnOs(OS.LINUX)
class CiScheduleTest {
    private static final String LANES = """
        required_lane first 600
        required_lane second 600
        optional_lane long-a 480
        optional_lane long-b 480
        optional_lane soak 480
        prepare() { : >ran; }
        work() {
          echo "$1" >>ran
          [ "$1" != "${SKIPS:-}" ] || echo 'SKIPPED: a tool is missing'
          [ "$1" != "${FAILS:-}" ]
        }
        lane_first() { work first; true; }
        lane_second() { work second; true; }
        lane_long_a() { work long-a; true; }
        lane_long_b() { work long-b; true; }
        lane_soak() { work soak; true; }
        """;

    private record Run(int exitCode, String output, List<String> lanes) {}

    @TempDir
    private Path checkout;

    @BeforeEach
    void createCheckout() throws Exception {
        Path scripts = Files.createDirectory(checkout.resolve(".ci"));
        Files.copy(DeploymentFiles.file(".ci/run"), scripts.resolve("run"));
        Files.copy(DeploymentFiles.file(".ci/library"), scripts.resolve("library"));
        Files.writeString(scripts.resolve("lanes"), LANES);
    }

    @Test
    void theDefaultRunHasExactlyTheRequiredLanes() throws Exception {
        Run run = run("bash .ci/run");

        assertThat(run.exitCode()).isZero();
        assertThat(run.lanes()).containsExactly("first", "second");
    }

    @Test
    void theSummaryHasTheElapsedAndCpuTimeOfEachLane() throws Exception {
        assertThat(run("bash .ci/run").output())
                .containsPattern("second +passed in \\d+ s \\(CPU time: \\d+ s, whole machine: \\d+ s\\)");
    }

    @Test
    void aCommandThatFailsInTheMiddleOfALaneFailsTheRun() throws Exception {
        Run run = run("FAILS=first bash .ci/run");

        assertThat(run.exitCode()).isOne();
        assertThat(run.lanes()).containsExactly("first");
    }

    @Test
    void allRunsEveryLaneRegardlessOfFailures() throws Exception {
        Run run = run("FAILS=second bash .ci/run all");

        assertThat(run.exitCode()).isOne();
        assertThat(run.lanes()).containsExactly("first", "second", "long-a", "long-b", "soak");
        assertThat(run("bash .ci/run all").exitCode()).isZero();
    }

    @Test
    void aSkipIsReportedAndFailsOnlyAStrictRun() throws Exception {
        Run run = run("SKIPS=second bash .ci/run");

        assertThat(run.exitCode()).isZero();
        assertThat(run.output()).containsSubsequence("summary", "SKIPPED: a tool is missing");
        assertThat(run("SKIPS=soak bash .ci/run all").exitCode()).isOne();
        assertThat(run("SKIPS=soak bash .ci/run --strict soak").exitCode()).isOne();
        assertThat(run("SKIPS=soak bash .ci/run --strict first").exitCode()).isZero();
    }

    @Test
    void aBackgroundLaneRunsBesideTheNextLaneAndItsResultCounts() throws Exception {
        // Each end of the pipe waits for the other, so the two lanes finish only if they overlap.
        Files.writeString(checkout.resolve(".ci/lanes"), LANES + """
            background_lane side 100
            lane_side() { timeout 60 cat pipe; [ -z "${FAILS:-}" ]; }
            lane_second() { timeout 60 sh -c 'echo overlapped >pipe'; }
            """);

        Run passed = run("mkfifo pipe; bash .ci/run first side second");
        assertThat(passed.exitCode()).isZero();
        assertThat(passed.output()).containsSubsequence("overlapped", "lane side: passed");

        Run failed = run("FAILS=side bash .ci/run first side second");
        assertThat(failed.exitCode()).isOne();
        assertThat(failed.output()).contains("lane second: passed", "lane side: FAILED");
    }

    @Test
    void aBackgroundLaneEndsBeforeALaneThatItDoesNotName() throws Exception {
        Files.writeString(checkout.resolve(".ci/lanes"), LANES + """
            background_lane side 100 first
            lane_side() { timeout 60 cat pipe; }
            lane_first() { timeout 60 sh -c 'echo overlapped >pipe'; }
            """);

        Run run = run("mkfifo pipe; bash .ci/run side first second");

        assertThat(run.exitCode()).isZero();
        assertThat(run.output()).containsSubsequence("overlapped", "lane side: passed", "==> lane second");
    }

    @Test
    void aBackgroundLaneEndsBeforeAnOptionalLane() throws Exception {
        Files.writeString(checkout.resolve(".ci/lanes"), LANES + """
            background_lane side 100
            lane_side() { work side; true; }
            """);

        Run run = run("bash .ci/run side soak");

        assertThat(run.exitCode()).isZero();
        assertThat(run.output()).containsSubsequence("lane side: passed", "==> lane soak");
    }

    @Test
    void aPrefixSelectsItsLanesAndAnUnknownNameIsRejected() throws Exception {
        assertThat(run("bash .ci/run long first long-a").lanes()).containsExactly("long-a", "long-b", "first");

        Run unknown = run("bash .ci/run lon");
        assertThat(unknown.exitCode()).isOne();
        assertThat(unknown.output()).contains("unknown lane 'lon'");
    }

    @Test
    void theListStartsEachLineWithALaneForTheWorkflowMatrix() throws Exception {
        Run run = run(": >ran; bash .ci/run --list | cut -d ' ' -f 1");

        assertThat(run.output().lines()).containsExactly("first", "second", "long-a", "long-b", "soak");
        assertThat(run.lanes()).isEmpty();
    }

    private Run run(String script) throws Exception {
        Process process = new ProcessBuilder("bash", "-ec", script)
                .directory(checkout.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Run(process.waitFor(), output, Files.readAllLines(checkout.resolve("ran")));
    }
}
