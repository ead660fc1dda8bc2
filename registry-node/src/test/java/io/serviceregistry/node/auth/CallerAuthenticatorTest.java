package io.serviceregistry.node.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.net.tls.ClientCertificateIdentity;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.ManualClock;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests callers that present a client certificate. */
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
