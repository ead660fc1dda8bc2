package io.serviceregistry.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.serviceregistry.client.Check;
import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.client.InstanceKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AgentStateFileTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final List<SavedAgentInstance> STATE = List.of(
            new SavedAgentInstance(
                    InstanceKey.of("a", "1"),
                    "{}",
                    true,
                    List.of("http://a"),
                    List.of(new Check("c", CheckStatus.WARNING, "full"))),
            new SavedAgentInstance(InstanceKey.of("b", "1"), null, false, List.of(), List.of()));

    private final Path path;
    private final AgentStateFile file;

    AgentStateFileTest(@TempDir Path folder) {
        path = folder.resolve("state");
        file = new AgentStateFile(path);
    }

    @Test
    void stateIsPrivateAndUsedOnce() throws IOException {
        file.save(STATE, NOW);

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                .isEqualTo("rw-------");
        assertThat(file.consume(NOW.plus(AgentStateFile.MAX_AGE))).isEqualTo(STATE);
        assertThat(file.consume(NOW)).isEmpty();
    }

    @Test
    void oldStateIsIgnored() throws IOException {
        file.save(STATE, NOW);

        assertThat(file.consume(NOW.plus(AgentStateFile.MAX_AGE).plusSeconds(1)))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "secret", "{\"services\": []}", "{\"agent_state\": 1, \"instances\": [{\"checks\": [{}]}]}"})
    void anotherFileIsNeitherDeletedNorQuoted(String text) throws IOException {
        Files.writeString(path, text);

        assertThatIOException().isThrownBy(() -> file.consume(NOW)).withMessageStartingWith("not a state file");
        assertThat(path).hasContent(text);
    }
}
