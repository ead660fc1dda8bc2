package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.boot.NodeArguments.Mode;
import io.serviceregistry.node.datadir.RestoreOptions;
import io.serviceregistry.node.fault.StartException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeArgumentsTest {
    @Test
    void parsesOptionsInAnyOrder() throws StartException {
        assertThat(NodeArguments.parse(
                        "--start", "--recover", "-", "--config=a=b.yaml", "--beside-old", "--lock-wait", "20s"))
                .isEqualTo(new NodeArguments(
                        Mode.RECOVER, "a=b.yaml", "-", new RestoreOptions(true, Duration.ofSeconds(20)), true));
        assertThat(NodeArguments.parse("--config", "n.yaml"))
                .isEqualTo(new NodeArguments(Mode.RUN, "n.yaml", "", RestoreOptions.DEFAULT, false));
    }

    @ParameterizedTest
    @CsvSource({
        "--salvage b, --config is required",
        "--config, --config needs a file",
        "--config n --export-log -, --export-log cannot use standard input or output",
        "--config n --recover --start, --recover needs a file",
        "--config n --salvage b --restore b, only one command",
        "--config n --config m, given twice",
        "--config n --salvage b --beside-old, --beside-old needs",
        "--config n --start, --start needs",
        "--config n --recover b --start=no, takes no value",
        "--config n extra, unknown argument"
    })
    void rejectsAnInvalidCommandLineWithUsage(String line, String problem) {
        assertThatThrownBy(() -> NodeArguments.parse(line.split(" ", -1))).hasMessageContainingAll(problem, "usage:");
    }
}
