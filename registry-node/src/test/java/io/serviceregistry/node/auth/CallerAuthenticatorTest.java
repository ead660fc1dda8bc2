package io.serviceregistry.node.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.net.tls.ClientCertificateIdentity;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.ManualClock;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which name a caller gets for its tokens and its client certificate. */
class CallerAuthenticatorTest {
    private static final String NAME = "spiffe://prod/orders";

    private final ManualClock clock = new ManualClock();
    private final ClientCertificateIdentity certificate =
            new ClientCertificateIdentity(NAME, clock.wallMillis() + 1_000);

    private Path file;
    private OperatorTokens operators;

    @BeforeEach
    void listAnOperator(@TempDir Path directory) throws Exception {
        file = Files.writeString(directory.resolve("operators"), "root " + AuthFixtures.hash("root"));
        operators = new OperatorTokens(Optional.of(file));
    }

    @Test
    void aCertificateExpiresWhileItsConnectionIsOpen() {
        clock.advance(Duration.ofSeconds(1));
        AuthenticationResult stream = authenticate();
        assertThat(stream.identity().names()).containsExactly(NAME);
        assertThat(stream.stillValid().getAsBoolean()).isTrue();

        clock.advance(Duration.ofMillis(1));

        assertThat(stream.stillValid().getAsBoolean()).isFalse();
        assertThat(authenticate().identity().isAnonymous()).isTrue();
        assertThat(authenticate().credentialError()).isPresent();
    }

    @Test
    void aCallerHasTheNamesOfItsTokenAndItsCertificate() {
        CallerIdentity identity =
                authenticate("Bearer " + AuthFixtures.token("pay")).identity();

        assertThat(identity.allNames()).containsExactly("token:pay", NAME);
        assertThat(identity.tokenHash()).isEqualTo(AuthFixtures.hash("pay"));
    }

    @Test
    void aCertificateDoesNotExcuseAnInvalidToken() {
        assertThat(authenticate("Bearer unknown").credentialError()).isPresent();
    }

    @Test
    void aCertificateDoesNotKeepTheStreamOfARemovedOperatorOpen() throws Exception {
        AuthenticationResult stream = authenticate("Bearer " + AuthFixtures.token("root"));
        assertThat(stream.stillValid().getAsBoolean()).isTrue();

        Files.delete(file);
        operators.reload();

        assertThat(stream.stillValid().getAsBoolean()).isFalse();
    }

    @Test
    void aThirdPartyMaySendItsTokenAsAPasswordOrAParameter() {
        String pair = "user:" + AuthFixtures.token("password");
        List<String> basic =
                List.of("Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8)));

        assertThat(nameOf(RequestCredentials.ofThirdParty(" ", basic, null))).isEqualTo("token:password");
        assertThat(nameOf(RequestCredentials.ofThirdParty(AuthFixtures.token("parameter"), basic, null)))
                .isEqualTo("token:parameter");
    }

    @Test
    void aTokenInTheBodyCountsOnlyWithoutAHeader() {
        RequestCredentials header = RequestCredentials.of(List.of("Bearer " + AuthFixtures.token("header")), null);
        String body = AuthFixtures.token("body");

        assertThat(nameOf(header.withFallbackToken(body))).isEqualTo("token:header");
        assertThat(nameOf(RequestCredentials.NONE.withFallbackToken(body))).isEqualTo("token:body");
        assertThat(nameOf(RequestCredentials.NONE.withFallbackToken(" "))).isEqualTo("anonymous");
    }

    @Test
    void anOperatorsFileMustExistAndBeReadableAtTheStart() throws Exception {
        assertThat(operators.isConfigured()).isTrue();
        assertThat(new OperatorTokens(Optional.empty()).isConfigured()).isFalse();
        assertThatThrownBy(() -> new OperatorTokens(Optional.of(file.resolveSibling("absent"))))
                .hasMessageContaining("no such file");
        assertThatThrownBy(() -> new OperatorTokens(Optional.of(file.resolveSibling("."))))
                .isInstanceOf(StartException.class);
    }

    private String nameOf(RequestCredentials credentials) {
        AuthenticationResult result = new CallerAuthenticator(operators, Optional.empty(), clock)
                .authenticate(credentials, AuthFixtures.ADDRESS);
        assertThat(result.credentialError()).isEmpty();
        return result.identity().toString();
    }

    private AuthenticationResult authenticate(String... authorization) {
        // A session whose only used method returns the cached identity.
        SSLSession session = (SSLSession) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {SSLSession.class},
                (proxy, method, arguments) -> Optional.of(certificate));
        return new CallerAuthenticator(operators, Optional.empty(), clock)
                .authenticate(RequestCredentials.of(List.of(authorization), session), AuthFixtures.ADDRESS);
    }
}
