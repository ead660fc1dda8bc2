package io.serviceregistry.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.testkit.RunningCommand;
import io.serviceregistry.cli.time.SystemCliClock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every command that calls the registry honours {@code --timeout}. */
class TimeoutClusterTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "members add n4 --grpc 127.0.0.1:1 --peer 127.0.0.1:2 --raft 127.0.0.1:3",
                "members remove n1",
                "members replace n1",
                "members list",
                "backup save DIR/backup",
                "access check",
                "access close",
                "transfer-leadership",
                "cluster status",
                "status",
                "register a --id 1 --endpoint http://127.0.0.1:1",
                "discover a",
                "watch a",
                "drain a 1",
                "token list"
            })
    void timesOutIfANodeAcceptsConnectionsButNeverResponds(String line, @TempDir Path folder) throws IOException {
        try (ServerSocket frozen = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
            List<String> arguments =
                    new ArrayList<>(List.of("--timeout=100ms", "--address=127.0.0.1:" + frozen.getLocalPort()));
            Stream.of(line.split(" "))
                    .map(word -> word.replace("DIR", folder.toString()))
                    .forEach(arguments::add);

            try (RunningCommand command = new RunningCommand(new SystemCliClock(), arguments)) {
                assertThat(command.awaitExit())
                        .as(() -> command.printed().err())
                        .isIn(4, 5);
            }
        }
        assertThat(folder).isEmptyDirectory();
    }
}
