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

/** Tests which CI lanes (groups of tests) {@code .ci/run} starts, with fake lanes that only advance a fake clock. */
@EnabledOnOs(OS.LINUX)
class CiScheduleTest {
    private static final String LANES = """
        required_lane first 600
        required_lane second 600
        optional_lane long-a 480 '^a/'
        optional_lane long-b 480 '^b/'
        optional_lane soak 480 '^c/'
        prepare() { echo 0 >clock; : >ran; }
        now() { cat clock; }
        work() {
          echo "$1" >>ran
          echo $(($(now) + reference_seconds[$1] * ${PERCENT:-100} / 100)) >clock
          [ "$1" != "${SKIPS:-}" ] || echo 'SKIPPED: a tool is missing'
          [ "$1" != "${FAILS:-}" ]
        }
        lane_first() { work first; true; }
        lane_second() { work second; true; }
        lane_long_a() { work long-a; true; }
        lane_long_b() { work long-b; true; }
        lane_soak() { work soak; true; }
        """;

    private static final String SETUP = """
        unset "${!CI_@}" "${!GIT_@}"
        export GIT_CONFIG_GLOBAL=/dev/null
        change() {
          mkdir -p "$1" && echo >>"$1/file" && git add "$1"
          git -c user.name=test -c user.email=test@localhost commit -qm change
        }
        [ -d .git ] || { git init -q; change docs; }
        """;

    private record Run(int exitCode, String output, List<String> lanes) {}

    @TempDir
    private Path checkout;

    @BeforeEach
    void createCheckout() throws Exception {
        Path scripts = Files.createDirectory(checkout.resolve(".ci"));
        Files.copy(DeploymentFiles.file(".ci/run"), scripts.resolve("run"));
        Files.writeString(scripts.resolve("lanes"), LANES);
    }

    @Test
    void aLaneThatMatchesAChangedFileRunsFirst() throws Exception {
        for (int commits = 0; commits < 3; commits++) {
            Run run = run("change b; CI_BASE=HEAD~ bash .ci/run");

            assertThat(run.exitCode()).isZero();
            assertThat(run.lanes()).containsExactly("first", "second", "long-b");
            assertThat(run.output()).containsPattern("long-a +left out").containsPattern("soak +left out");
        }
    }

    @Test
    void withoutABaseTheCommitsOfTheLastDayCount() throws Exception {
        Run run = run("""
            for day in 01:a 05:c 05:docs 05:docs; do GIT_COMMITTER_DATE=2030-01-${day%:*}T12:00:00Z change ${day#*:}; done
            bash .ci/run
            """);

        assertThat(run.lanes()).containsExactly("first", "second", "soak");
    }

    @Test
    void theOtherLanesTakeTurns() throws Exception {
        String script = "change docs; CI_BASE=HEAD~ bash .ci/run";

        assertThat(List.of(run(script), run(script), run(script)))
                .extracting(run -> run.lanes().get(2))
                .containsExactlyInAnyOrder("long-a", "long-b", "soak");
    }

    @Test
    void theNumberOfOptionalLanesFollowsTheSpeedOfTheMachine() throws Exception {
        assertThat(run("PERCENT=50 bash .ci/run").lanes()).hasSize(5);
        // 600 s remain, but an optional lane would need 600 s plus the safety margin.
        assertThat(run("PERCENT=125 bash .ci/run").lanes()).containsExactly("first", "second");

        Run halfSpeed = run("PERCENT=200 bash .ci/run");
        assertThat(halfSpeed.lanes()).containsExactly("first", "second");
        assertThat(halfSpeed.exitCode()).isZero();
    }

    @Test
    void aCommandThatFailsInTheMiddleOfALaneFailsTheRun() throws Exception {
        Run run = run("FAILS=first bash .ci/run");

        assertThat(run.exitCode()).isOne();
        assertThat(run.lanes()).containsExactly("first");
    }

    @Test
    void allRunsEveryLaneRegardlessOfTimeAndFailures() throws Exception {
        Run run = run("PERCENT=200 FAILS=second bash .ci/run all");

        assertThat(run.exitCode()).isOne();
        assertThat(run.lanes()).containsExactly("first", "second", "long-a", "long-b", "soak");
        assertThat(run("bash .ci/run all").exitCode()).isZero();
    }

    @Test
    void aSkipIsReportedAndFailsOnlyAll() throws Exception {
        Run run = run("SKIPS=second bash .ci/run");

        assertThat(run.exitCode()).isZero();
        assertThat(run.output()).containsSubsequence("summary", "SKIPPED: a tool is missing");
        assertThat(run("SKIPS=soak bash .ci/run all").exitCode()).isOne();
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
    void aPrefixSelectsItsLanesAndAnUnknownNameIsRejected() throws Exception {
        assertThat(run("bash .ci/run long first long-a").lanes()).containsExactly("long-a", "long-b", "first");

        Run unknown = run("bash .ci/run lon");
        assertThat(unknown.exitCode()).isOne();
        assertThat(unknown.output()).contains("unknown lane 'lon'");
    }

    @Test
    void aMalformedBudgetIsRejectedBeforeAnyLaneRuns() throws Exception {
        Run run = run(": >ran; CI_MINUTES=35m bash .ci/run");

        assertThat(run.exitCode()).isOne();
        assertThat(run.output()).contains("CI_MINUTES is '35m'");
        assertThat(run.lanes()).isEmpty();
    }

    private Run run(String script) throws Exception {
        Process process = new ProcessBuilder("bash", "-ec", SETUP + script)
                .directory(checkout.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Run(process.waitFor(), output, Files.readAllLines(checkout.resolve("ran")));
    }
}
