package io.serviceregistry.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.RegistryctlScript.Run;
import io.serviceregistry.cli.testkit.PortOffsets;
import io.serviceregistry.node.testkit.LongForm;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a new user reads after {@code cluster up}: its output, and the logs of the nodes. */
@LongForm
class FirstStartClusterTest {
    @Test
    void clusterUpEndsWithAUiAndCommandsThatWorkAndNoNodeWarnsAboutItsSettings(@TempDir Path temporary)
            throws Exception {
        try (RegistryctlScript ctl = new RegistryctlScript(temporary)) {
            int offset = PortOffsets.reserve();
            Run up = ctl.run("cluster", "up", "--port-offset", Integer.toString(offset));

            assertThat(up.exitCode()).as(up.toString()).isZero();
            assertThat(up.out()).doesNotContain("DIGEST", "AGREED AT", "LEVEL");
            String ui = "http://127.0.0.1:" + (7501 + offset) + "/ui";
            List<String> end = up.out()
                    .lines()
                    .dropWhile(line -> !line.startsWith("Web UI"))
                    .toList();
            assertThat(end).startsWith("Web UI: " + ui, "Try next:").hasSize(5);
            try (InputStream page = URI.create(ui).toURL().openStream()) {
                assertThat(page).asString(StandardCharsets.UTF_8).contains("<html");
            }
            Run next = ctl.bash(String.join("\n", end.subList(2, end.size())));
            assertThat(next.exitCode()).as(next.toString()).isZero();
            assertThat(next.out()).containsPattern("p1 +UP");

            for (String node : List.of("n1", "n2", "n3")) {
                assertThat(Files.readAllLines(temporary.resolve("office/.local-cluster/" + node + "/node.log")))
                        .filteredOn(line -> line.contains("] Node: ")) // the logger that warns about settings
                        .isNotEmpty()
                        .noneMatch(line -> line.contains(" WARN "));
            }
        }
    }
}
