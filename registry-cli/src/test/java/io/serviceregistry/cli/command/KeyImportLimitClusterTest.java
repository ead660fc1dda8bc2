package io.serviceregistry.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.cli.testkit.RunningCommand;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.testkit.NodeProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code kv import} against a node whose value limit is below the highest one, which the command checks itself. */
@LongForm
class KeyImportLimitClusterTest {
    @Test
    void importWritesNothingIfItsLastValueIsTooLarge(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(
                folder.resolve("in"),
                "[{\"key\":\"small\",\"value\":\"\"},{\"key\":\"large\",\"value\":\"" + "A".repeat(2_000) + "\"}]");
        try (NodeProcesses node = NodeProcesses.started(1, folder, "kv: {enabled: true, max-value-size: 1KB}\n")) {
            await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> run(node, 0, "kv put ready yes"));

            assertThat(run(node, 2, "kv import -n rejected " + file)).contains("stopped at key large");
            assertThat(run(node, 0, "kv list -n rejected -o json")).contains("\"keys\":[]");
        }
    }

    private static String run(NodeProcesses node, int exitCode, String line) {
        List<String> arguments = List.of((line + " --timeout 60s --address " + node.address("n1")).split(" "));
        try (RunningCommand command = new RunningCommand(new SystemCliClock(), arguments)) {
            assertThat(command.awaitExit()).as(() -> command.printed().err()).isEqualTo(exitCode);
            return exitCode == 0 ? command.printed().out() : command.printed().err();
        }
    }
}
