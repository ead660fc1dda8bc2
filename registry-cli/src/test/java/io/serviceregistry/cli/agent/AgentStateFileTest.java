package io.serviceregistry.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.serviceregistry.cli.definition.DefinitionReader;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.client.InstanceKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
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
    void aFileOfThePreviousReleaseOpensWhole() throws IOException {
        Files.copy(Path.of("src/test/resources/released/1.3.0/agent-state.json"), path);

        assertThat(file.consume(Instant.ofEpochMilli(1_799_168_112_446L)))
                .containsExactly(
                        new SavedAgentInstance(
                                InstanceKey.of("db", "1"),
                                null,
                                false,
                                List.of("tcp://127.0.0.1:7401"),
                                List.of(new Check("port", CheckStatus.PASSING, "connected"))),
                        new SavedAgentInstance(
                                new InstanceKey("shop", "web", "w1"),
                                "{'endpoints': ['http://10.0.0.7:8080'], 'checks': [{'name': 'queue', 'ttl': '1h'}]}"
                                        .replace('\'', '"'),
                                true,
                                List.of("http://10.0.0.7:8080"),
                                List.of(new Check("queue", CheckStatus.WARNING, "3 in Z\u00fcrich"))));
    }

    @Test
    void theStateOfTheLargestAgentReturnsWhole() throws IOException {
        List<Check> checks = IntStream.range(0, 16)
                .mapToObj(index -> new Check("check-" + index, CheckStatus.WARNING, "\"Z\u00fcrich\"\n" + index))
                .toList();
        List<SavedAgentInstance> state = IntStream.range(0, DefinitionReader.MAX_INSTANCES)
                .mapToObj(index -> new SavedAgentInstance(
                        InstanceKey.of("a", "i" + index),
                        index == 0 ? " ".repeat(1 << 20) + "{}" : "{}",
                        index % 2 == 0,
                        Collections.nCopies(16, "http://a:" + index),
                        checks))
                .toList();

        file.save(state, NOW);

        assertThat(file.consume(NOW)).isEqualTo(state);
    }

    @Test
    void aFileThatWasCutShortYieldsNoStateAndIsReplacedByTheNextSave() throws IOException {
        file.save(STATE, NOW);
        byte[] whole = Files.readAllBytes(path);
        for (int length = 0; length < whole.length; length++) {
            Files.write(path, Arrays.copyOf(whole, length));
            assertThatIOException().isThrownBy(() -> file.consume(NOW)).withMessageStartingWith("not a state file");
        }

        file.save(STATE, NOW);

        assertThat(file.consume(NOW)).isEqualTo(STATE);
    }

    @Test
    void aSaveRemovesTheSecretsThatAnInterruptedSaveHasLeft() throws IOException {
        Path unfinished = Files.writeString(path.resolveSibling(".state.unfinished"), "{\"agent_st");

        file.save(STATE, NOW);

        assertThat(unfinished).doesNotExist();
        assertThat(file.consume(NOW)).isEqualTo(STATE);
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
