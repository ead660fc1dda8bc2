package io.serviceregistry.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OfflineNodeCommandTest {
    @Test
    void reportsTheLastErrorLineEvenIfStandardErrorExceedsThePipeBuffer(@TempDir Path folder) throws IOException {
        Path launcher = Files.writeString(folder.resolve("node"), "seq 50000 >&2; echo 'disk is full' >&2; exit 3");
        OfflineNodeCommand.Result result = OfflineNodeCommand.run(
                new NodeCommandLine(folder, launcher), folder, folder.resolve("node.yaml"), List.of(), step -> {});
        assertThat(result).isEqualTo(new OfflineNodeCommand.Result(3, "disk is full"));
    }
}
