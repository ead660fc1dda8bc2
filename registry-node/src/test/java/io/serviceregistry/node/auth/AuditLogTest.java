package io.serviceregistry.node.auth;

import static io.serviceregistry.node.testkit.AuthFixtures.hash;
import static io.serviceregistry.node.testkit.AuthFixtures.tokenIdentity;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.NodeConfigs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditLogTest {
    private final Path file;
    private final AuditLog log;

    AuditLogTest(@TempDir Path directory) throws StartException {
        file = directory.resolve("audit");
        log = new AuditLog(
                NodeConfigs.with("audit: {max-size: 16KB, file: '" + file + "'}")
                        .audit(),
                new ManualClock());
    }

    @Test
    void escapesTextToOneAsciiLine() throws IOException {
        String text = "a\r\n\"b\u2028\u001b[2J";
        log.add(caller("ana"), text, "OK", OptionalLong.of(7));
        log.flush();

        assertThat(Files.readString(file)).matches("[ -~]+\n").doesNotContain(hash("ana"));
        assertThat(new ObjectMapper().readTree(file.toFile()).path("what").asText())
                .isEqualTo(text);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    @Test
    void limitsTheLinesOfDeniedRequests() throws IOException {
        IntStream.range(0, AuditLog.MAX_DENIALS + 500)
                .forEach(i -> log.addDenial(caller("x"), "register", "UNAUTHENTICATED"));
        log.flush();

        assertThat(Files.readAllLines(file))
                .hasSize(AuditLog.MAX_DENIALS + 1)
                .last()
                .asString()
                .contains("500 more calls");
    }

    @Test
    void startsANewLineAfterAWriteThatWasCutShort() throws IOException {
        log.add(caller("ana"), "torn", "OK", OptionalLong.empty());
        log.flush();
        String whole = Files.readString(file);
        for (int length = 1; length < whole.length(); length++) {
            Files.writeString(file, whole.substring(0, length));

            log.add(caller("ana"), "after", "OK", OptionalLong.empty());
            log.flush();

            assertThat(Files.readAllLines(file))
                    .containsExactly(whole.substring(0, length), whole.strip().replace("torn", "after"));
            assertThat(log.lost()).isEqualTo(length);
        }
    }

    @Test
    void rotatesAFullFile() {
        for (String what : List.of("x".repeat(16 << 10), "second")) {
            log.add(caller("ana"), what, "OK", OptionalLong.empty());
            log.flush();
        }

        assertThat(file).content().contains("second").doesNotContain("xxx");
        assertThat(file.resolveSibling("audit.1")).content().contains("xxx");
    }

    @Test
    void limitsTheMemoryOfQueuedLines() throws IOException {
        Files.delete(file);
        Files.createDirectory(file);
        String half = "x".repeat(AuditLog.MAX_QUEUED_CHARACTERS / 2);
        IntStream.range(0, 3).forEach(i -> log.add(caller("ana"), half, "OK", OptionalLong.empty()));
        assertThat(log.lost()).isEqualTo(1);

        log.flush();
        log.add(caller("ana"), half, "OK", OptionalLong.empty());
        assertThat(log.lost()).isEqualTo(3);
    }

    @Test
    void countsDroppedLines() throws IOException {
        Files.delete(file);
        Files.createDirectory(file);
        AuditLog.Caller caller = caller("ana");
        IntStream.rangeClosed(0, AuditLog.MAX_QUEUED)
                .forEach(i -> log.add(caller, "register", "OK", OptionalLong.empty()));
        assertThat(log.lost()).isEqualTo(1);

        log.flush();
        assertThat(log.lost()).isEqualTo(AuditLog.MAX_QUEUED + 1);
    }

    private static AuditLog.Caller caller(String token) {
        return new AuditLog.Caller(tokenIdentity(token), "");
    }
}
