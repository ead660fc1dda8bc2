package io.serviceregistry.node.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.ParserFuzzer;
import io.serviceregistry.node.testkit.ParserFuzzer.NeverThrown;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fuzzes the parsing of {@code Authorization} headers and of the operators file. */
class RequestCredentialsFuzzTest {
    private static final String TOKEN = AuthFixtures.token("root");

    @Test
    void onlyTheExactTokenMatchesItsHash() {
        String basic = Base64.getEncoder().encodeToString(("user:" + TOKEN).getBytes(UTF_8));
        for (String good : List.of("Bearer " + TOKEN, "Basic " + basic)) {
            ParserFuzzer.text(
                    getClass(),
                    good,
                    NeverThrown.class,
                    header -> RequestCredentials.ofThirdParty(null, List.of(header), null)
                            .token()
                            .ifPresent(token -> {
                                assertThat(token.hash().equals(TokenFormat.hash(TOKEN)))
                                        .isEqualTo(token.text().equals(TOKEN));
                                assertThat(token.toString()).matches("a token|token:(\\?|[\\w.-]{1,64})");
                            }));
        }
    }

    @Test
    void fuzzesTheOperatorsFile(@TempDir Path directory) {
        String good = "# Ours.\r\nroot " + AuthFixtures.hash("root") + "\n\n\tother\t" + AuthFixtures.hash("other")
                + " # hers\n";
        ParserFuzzer.bytes(
                getClass(),
                good.getBytes(UTF_8),
                StartException.class,
                bytes -> new OperatorTokens(Optional.of(Files.write(directory.resolve("operators"), bytes)))
                        .findName(AuthFixtures.hash("root"))
                        .ifPresent(name -> assertThat(name).matches("operator:[\\w.-]{1,64}")));
    }
}
