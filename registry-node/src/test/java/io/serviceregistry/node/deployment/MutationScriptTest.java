package io.serviceregistry.node.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests what {@code .ci/mutation-test} selects and when it fails, with a small source tree and a fake Maven. */
@EnabledOnOs(OS.LINUX)
class MutationScriptTest {
    private static final String RULES = """
            exclude node.time It only reads the clock.
            tests node.mirror registry-cli cli.federation
            threshold leases 85 node.lease
            """;

    /** Reports 100 mutations of the first class, of which $SURVIVORS survive. */
    private static final String MAVEN = """
            mvn() {
              echo "mvn $*"
              [[ $* =~ reportsDirectory=(.*)\\ -DtargetClasses=([^,]*) ]]
              mkdir -p "${BASH_REMATCH[1]}"
              for ((i = 0; i < ${MUTATIONS:-100}; i++)); do
                ((i < ${SURVIVORS:-0})) && result=SURVIVED || result=KILLED
                echo "A.java,${BASH_REMATCH[2]}\\$Nested,pit.Negate,run,$i,$result,none"
              done >"${BASH_REMATCH[1]}/mutations.csv"
            }
            export -f mvn
            """;

    private record Run(int exitCode, String output) {}

    @TempDir
    private Path checkout;

    @BeforeEach
    void createCheckout() throws IOException {
        Files.createDirectory(checkout.resolve(".ci"));
        for (String script : List.of(".ci/mutation-test", ".ci/library")) {
            Files.copy(DeploymentFiles.file(script), checkout.resolve(script));
        }
        Files.writeString(checkout.resolve(".ci/mutation-rules"), RULES);
        for (String name : List.of("lease/A", "lease/state/B", "mirror/C", "time/D", "timer/E", "timer/package-info")) {
            addClass(name, 10);
        }
    }

    @Test
    void everyClassIsSelectedUnlessARuleExcludesIt() throws Exception {
        assertThat(list("")).containsExactly("node.lease.A", "node.lease.state.B", "node.mirror.C", "node.timer.E");
        assertThat(list("node.lease.state node.timer")).containsExactly("node.lease.state.B", "node.timer.E");
    }

    @Test
    void theLanesTogetherHaveEachClassOnce() throws Exception {
        assertThat(list("--group leases")).containsExactly("node.lease.A", "node.lease.state.B");
        assertThat(list("--shard 1/2")).containsExactly("node.mirror.C");
        assertThat(list("--shard 2/2")).containsExactly("node.timer.E");
    }

    @Test
    void aGroupMustReachItsThresholdWhateverElseIsSelected() throws Exception {
        assertThat(run("SURVIVORS=15", "").exitCode()).isZero();
        assertFails(run("SURVIVORS=16", ""), "leases: the tests detect 84 of 100");
        assertFails(run("MUTATIONS=0", "--group leases"), "leases: the tests detect 0 of 0");
    }

    @Test
    void aPartOfAGroupIsOnlyReported() throws Exception {
        Run run = run("SURVIVORS=50", "node.lease.state");

        assertThat(run.exitCode()).isZero();
        assertThat(run.output()).contains("A.java:49 run Negate SURVIVED");
    }

    @Test
    void aPackageRunsItsOwnTestsUnlessARuleNamesOthers() throws Exception {
        assertThat(run("", "node.lease.state").output())
                .contains(
                        "-pl registry-node",
                        "-DtargetTests=io.serviceregistry.node.lease.*Test* ",
                        "-DcrossModule=false");
        assertThat(run("", "node.mirror").output())
                .contains(
                        "-pl registry-cli",
                        "-DtargetTests=io.serviceregistry.cli.federation.*Test* ",
                        "-DcrossModule=true");
    }

    @Test
    void mistakesAreRejectedBeforeMavenRuns() throws Exception {
        assertFails(run("", "node.lease node.leas"), "'node.leas' selects no class");
        assertFails(run("", "--shard 3/2"), "--shard 3/2");

        addClass("large/F", 20_000);
        assertFails(run("", "--shard 1/1"), "use more shards");

        Files.writeString(checkout.resolve(".ci/mutation-rules"), "exclude node.time\n");
        assertFails(run("", ""), "incomplete rule");

        Files.writeString(checkout.resolve(".ci/mutation-rules"), "threshold leases 85 node.renamed\n");
        assertFails(run("", ""), "node.renamed, which matches no class");
    }

    @Test
    void theRulesOfThisRepositoryNameExistingCode() throws Exception {
        checkout = DeploymentFiles.file(".ci").getParent();

        assertThat(list("")).contains("node.traffic.DrainPreview", "client.balance.Balancer");
    }

    private void addClass(String name, int lines) throws IOException {
        Path file = checkout.resolve("registry-node/src/main/java/io/serviceregistry/node/" + name + ".java");
        Files.createDirectories(file.getParent());
        Files.writeString(file, "\n".repeat(lines));
    }

    private List<String> list(String selection) throws Exception {
        Run run = run("", "--list " + selection);
        assertThat(run.exitCode()).as(run.output()).isZero();
        return run.output()
                .lines()
                .map(line -> line.substring(0, line.indexOf(' ')))
                .toList();
    }

    private Run run(String variables, String arguments) throws Exception {
        ProcessBuilder command = new ProcessBuilder(
                        "bash", "-ec", MAVEN + variables + " bash .ci/mutation-test " + arguments)
                .directory(checkout.toFile())
                .redirectErrorStream(true);
        command.environment().remove("LC_ALL"); // Bash prints a warning if that locale is not installed.
        Process process = command.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Run(process.waitFor(), output);
    }

    private static void assertFails(Run run, String message) {
        assertThat(run.output()).contains(message);
        assertThat(run.exitCode()).isNotZero();
    }
}
