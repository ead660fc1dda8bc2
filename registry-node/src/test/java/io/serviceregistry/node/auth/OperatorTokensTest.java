package io.serviceregistry.node.auth;

import static io.serviceregistry.node.testkit.AuthFixtures.ADDRESS;
import static io.serviceregistry.node.testkit.AuthFixtures.hash;
import static io.serviceregistry.node.testkit.AuthFixtures.token;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.NodeConfigs;
import io.serviceregistry.node.testkit.ParserFuzzer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the operators file and the authentication of operators by bearer token. */
class OperatorTokensTest {
    @TempDir
    Path directory;

    @Test
    void aFileInUtf16FailsStartupWithItsCause() throws IOException {
        Files.writeString(file(), "root " + hash("root"), StandardCharsets.UTF_16);

        assertThatThrownBy(this::open)
                .hasMessage("auth.operators: " + file()
                        + ": line 1 is not UTF-8 (expected: a file saved as UTF-8, not as UTF-16 or Latin-1)");
    }

    @Test
    void acceptsAByteOrderMarkAndCrlf() throws IOException {
        Files.writeString(
                file(), "\uFEFF# Jörg's\r\n\r\n  root\t\u00A0" + hash("root").toUpperCase(Locale.ROOT) + " # desk\r\n");

        assertThat(authenticateWith(open(), " bearer  " + token("root") + ' ')
                        .identity()
                        .names())
                .containsExactly("operator:root");
    }

    @Test
    void aTokenInPlaceOfItsHashFailsStartupWithoutLeaking() throws IOException {
        Files.writeString(file(), "\nroot " + token("root"));

        assertThatThrownBy(this::open).hasMessageContaining("line 2").hasMessageNotContaining(TokenFormat.hash("root"));
    }

    @Test
    void removesAnOperatorEvenIfALineIsInvalid() throws IOException {
        Files.writeString(file(), "ana " + hash("ana") + "\nbob " + hash("bob"));
        AuthServices auth = open();
        AuthenticationResult ana = authenticateWith(auth, "Bearer " + token("ana"));
        AuthenticationResult bob = authenticateWith(auth, "Bearer " + token("bob"));

        Files.writeString(file(), "ana " + hash("ana") + "\nbob");
        auth.operators().reload();
        Files.write(file(), new byte[] {(byte) 0xE4});
        auth.operators().reload();

        assertThat(ana.stillValid().getAsBoolean()).isTrue();
        assertThat(bob.stillValid().getAsBoolean()).isFalse();

        Files.delete(file());
        auth.operators().reload();
        assertThat(ana.stillValid().getAsBoolean()).isFalse();
    }

    @Test
    void otherHeadersNeitherAuthenticateNorLeakTheSecret() throws IOException {
        Files.writeString(file(), "root " + hash("root"));
        AuthServices auth = open();

        assertThat(authenticateWith(auth, "Bearer " + hash("root")).credentialError())
                .isPresent();
        assertThat(authenticateWith(auth, "Bearer " + token("root"), "Bearer x")
                        .identity()
                        .isOperator())
                .isFalse();
        ParserFuzzer.text(
                OperatorTokensTest.class, "Bearer " + token("root"), RateLimitExceededException.class, header -> {
                    AuthenticationResult proof = authenticateWith(auth, header);
                    assertThat(!proof.identity().isOperator() || header.strip().endsWith(token("root")))
                            .isTrue();
                    assertThat(proof.toString()).doesNotContain(TokenFormat.hash("root"));
                });
    }

    @Test
    void anyFileIsAcceptedOrRejectedCleanly() {
        ParserFuzzer.bytes(
                OperatorTokensTest.class,
                ("# who\nroot " + hash("root")).getBytes(StandardCharsets.UTF_8),
                StartException.class,
                bytes -> new OperatorTokens(Optional.of(Files.write(file(), bytes))));
    }

    private Path file() {
        return directory.resolve("operators");
    }

    private AuthServices open() {
        return AuthFixtures.auth(
                NodeConfigs.with("auth: {mode: closed, operators: '" + file() + "'}")
                        .auth(),
                AuthFixtures.NO_RATE_LIMITS,
                new ManualClock());
    }

    private static AuthenticationResult authenticateWith(AuthServices auth, String... headers) {
        return auth.authenticator().authenticate(RequestCredentials.of(List.of(headers), null), ADDRESS);
    }
}
