package io.serviceregistry.cli.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContainerCrashDetectorTest {
    private final ContainerCrashDetector detector = new ContainerCrashDetector();

    /** An event is its action, its signal or exit code, and its time in seconds. */
    @ParameterizedTest
    @CsvSource({
        "die 0 0,",
        "die 143 0,",
        "die 1 0, exit code 1",
        "die 137 0, signal SIGKILL (exit code 137)",
        "oom 0 0; die 137 0, 'out of memory, signal SIGKILL (exit code 137)'",
        "oom 0 0; die 1 600, exit code 1",
        "kill 15 0; die 1 600,",
        "kill 3 0; kill 9 60; die 137 60,",
        "kill 9 0; die 137 0,",
        "kill 1 0; die 139 600, signal SIGSEGV (exit code 139)",
        "kill 15 0; die 143 1; start 0 1; die 2 2, exit code 2"
    })
    void onlyAFailureThatNobodyRequestedIsACrash(String events, String expected) {
        Optional<String> crash = Optional.empty();
        for (String event : events.split("; ", -1)) {
            crash = send(event);
        }
        assertThat(crash).isEqualTo(Optional.ofNullable(expected));
    }

    @Test
    void aContainerCountsAsCrashedUntilItStartsOrItsStartMayHaveBeenMissed() {
        assertThat(send("die 1 0")).isPresent();
        assertThat(detector.hasCrashed("c1", 1_000)).isTrue();
        assertThat(detector.hasCrashed("c2", 1_000)).isFalse();
        assertThat(detector.hasCrashed("c1", ContainerCrashDetector.WINDOW.toMillis()))
                .isFalse();

        assertThat(send("start 0 1")).isEmpty();
        assertThat(detector.hasCrashed("c1", 1_000)).isFalse();
    }

    private Optional<String> send(String event) {
        String[] words = event.split(" ", -1);
        ObjectNode json = JsonNodeFactory.instance.objectNode().put("Action", words[0]);
        json.putObject("Actor")
                .put("ID", "c1")
                .putObject("Attributes")
                .put(words[0].equals("kill") ? "signal" : "exitCode", words[1]);
        return detector.onEvent(json, Long.parseLong(words[2]) * 1_000);
    }
}
