package io.serviceregistry.node.auth;

import static io.serviceregistry.node.testkit.Gates.ADDRESS;
import static io.serviceregistry.node.testkit.Gates.hash;
import static io.serviceregistry.node.testkit.Gates.token;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.config.AuthConfig;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.testkit.Fuzz;
import io.serviceregistry.node.testkit.Gates;
import io.serviceregistry.node.testkit.ManualClock;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the operators file and the authentication of operators by bearer token. */
class OperatorsTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void theFileMayBeAsEditorsSaveIt(String charset) throws IOException {
        Files.writeString(
                file(),
                "\uFEFF# Jörg's\r\n\r\n  root\t\u00A0" + hash("root").toUpperCase(Locale.ROOT) + " # desk\r\n",
                Charset.forName(charset));

        assertThat(prove(open(), " bearer  " + token("root") + ' ').identity().names())
                .containsExactly("operator:root");
    }

    @Test
    void aTokenInPlaceOfItsHashStopsTheStartAndIsNotRepeated() throws IOException {
        Files.writeString(file(), "\nroot " + token("root"));

        assertThatThrownBy(this::open).hasMessageContaining("line 2").hasMessageNotContaining(TokenText.hash("root"));
    }

    @Test
    void whoIsTakenOutIsOutThoughAnotherLineIsWrong() throws IOException {
        Files.writeString(file(), "ana " + hash("ana") + "\nbob " + hash("bob"));
        Auth auth = open();
        Proof ana = prove(auth, "Bearer " + token("ana"));
        Proof bob = prove(auth, "Bearer " + token("bob"));

        Files.writeString(file(), "ana " + hash("ana") + "\nbob");
        auth.operators().reload();
        Files.write(file(), new byte[] {(byte) 0xE4});
        auth.operators().reload();

        assertThat(ana.holds().getAsBoolean()).isTrue();
        assertThat(bob.holds().getAsBoolean()).isFalse();

        Files.delete(file());
        auth.operators().reload();
        assertThat(ana.holds().getAsBoolean()).isFalse();
    }

    @Test
    void noOtherHeaderIsAnOperatorsOrShowsTheSecret() throws IOException {
        Files.writeString(file(), "root " + hash("root"));
        Auth auth = open();

        assertThat(prove(auth, "Bearer " + hash("root")).flaw()).isPresent();
        assertThat(prove(auth, "Bearer " + token("root"), "Bearer x").identity().isOperator())
                .isFalse();
        Fuzz.text(OperatorsTest.class, "Bearer " + token("root"), OverBudgetException.class, header -> {
            Proof proof = prove(auth, header);
            assertThat(!proof.identity().isOperator() || header.strip().endsWith(token("root")))
                    .isTrue();
            assertThat(proof.toString()).doesNotContain(TokenText.hash("root"));
        });
    }

    @Test
    void anyFileIsTakenOrRefused() {
        Fuzz.bytes(
                OperatorsTest.class,
                ("# who\nroot " + hash("root")).getBytes(StandardCharsets.UTF_8),
                StartException.class,
                bytes -> new Operators(Optional.of(Files.write(file(), bytes))));
    }

    private Path file() {
        return directory.resolve("operators");
    }

    private Auth open() {
        return Gates.auth(
                new AuthConfig(true, Optional.of(file()), Optional.empty()), Gates.NO_BUDGETS, new ManualClock());
    }

    private static Proof prove(Auth auth, String... headers) {
        return auth.identities().prove(Credentials.of(List.of(headers), null), ADDRESS);
    }
}
