package io.serviceregistry.node.auth;

import static io.serviceregistry.node.testkit.AuthFixtures.ADDRESS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.PlainObject;
import com.nimbusds.jose.crypto.factories.DefaultJWSSignerFactory;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.OctetSequenceKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.sun.net.httpserver.HttpServer;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.NodeConfigs;
import io.serviceregistry.node.testkit.ParserFuzzer;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests JWT authentication against an issuer on loopback. The clock starts at the Unix epoch. */
class JwtAuthenticatorTest {
    private static final String VALID_CLAIMS = "{'iss': 'issuer', 'aud': 'registry', 'exp': 600, 'groups': 'ana'}";

    private final ManualClock clock = new ManualClock();
    private final JWK key;
    private final HttpServer issuer;
    private final AtomicInteger fetches = new AtomicInteger();
    private final List<String> authorizations = new CopyOnWriteArrayList<>();
    private AuthServices auth;
    private volatile String published;
    private volatile int status = 200;

    JwtAuthenticatorTest() throws Exception {
        clock.advance(Duration.ofMillis(-clock.wallMillis()));
        key = new ECKeyGenerator(Curve.P_256).keyID("first").generate();
        published = new JWKSet(key).toString();
        issuer = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        issuer.createContext("/", exchange -> {
            fetches.incrementAndGet();
            authorizations.addAll(exchange.getRequestHeaders().getOrDefault("Authorization", List.of()));
            exchange.getResponseHeaders().add("Location", "/elsewhere");
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(published.getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        issuer.start();
        auth = auth("groups", Optional.empty());
    }

    private AuthServices auth(String claim, Optional<Path> tokenFile) throws Exception {
        int port = issuer.getAddress().getPort();
        String yaml = """
                auth: {jwt-issuer: issuer, jwt-audience: registry, jwt-keys: 'http://127.0.0.1:%d', jwt-keys-token-file: '%s', jwt-claim: '%s'}
                """.formatted(port, tokenFile.map(Path::toString).orElse(""), claim);
        return AuthFixtures.auth(NodeConfigs.with(yaml).auth(), AuthFixtures.NO_RATE_LIMITS, clock);
    }

    @AfterEach
    void stop() {
        issuer.stop(0);
    }

    @Test
    void authenticatesTheCallerUntilExpiry() throws Exception {
        String jwt = signed(VALID_CLAIMS.replace("'ana'", "['ana', 'ops', 7, '*']"));
        assertThat(authenticateJwt(jwt).credentialError().orElseThrow().retryable())
                .as("before the keys are here")
                .isTrue();
        reload();
        AuthenticationResult proof = authenticateJwt(jwt);
        assertThat(proof.identity().names()).containsExactly("jwt:ana", "jwt:ops");

        clock.advance(Duration.ofSeconds(600));
        assertThat(proof.stillValid().getAsBoolean()).isFalse();
        assertThat(errorOf(jwt)).isEqualTo("the JWT has expired");
    }

    @Test
    void errorsNameTheInvalidClaim() throws Exception {
        reload();
        assertThat(errorOf(signed(VALID_CLAIMS.replace("issuer", "other")))).contains("iss");
        assertThat(errorOf(signed(VALID_CLAIMS.replace("registry", "other")))).contains("aud");
        assertThat(errorOf(signed(VALID_CLAIMS.replace("aud", "x")))).contains("aud");
        assertThat(errorOf(signed(VALID_CLAIMS.replace("exp", "x")))).contains("no exp");
        assertThat(errorOf(signed(VALID_CLAIMS.replace("600", "600, 'nbf': 61"))))
                .contains("not valid yet");
        assertThat(errorOf(signed(VALID_CLAIMS.replace("ana", "a\\nb")))).contains("claim groups");
    }

    @Test
    void acceptsAnIssuerThatIsAMinuteAheadAndTheMaximumOfNames() throws Exception {
        reload();
        String names = IntStream.range(0, JwtCaller.MAX_NAMES)
                .mapToObj(i -> "'group-" + i + "'")
                .collect(Collectors.joining(","));
        String claims = VALID_CLAIMS.replace("600", "600, 'nbf': 60").replace("'ana'", '[' + names + ']');

        assertThat(authenticateJwt(signed(claims)).identity().names()).hasSize(JwtCaller.MAX_NAMES);
        assertThat(errorOf(signed(claims.replace("[", "['one-more',")))).contains("1001 names");
    }

    @Test
    void aForgedSignatureIsNotWorthARetryOnAnotherNode() throws Exception {
        reload();
        clock.advance(Duration.ofMinutes(1));
        JWK forged = new ECKeyGenerator(Curve.P_256).keyID(key.getKeyID()).generate();

        assertThat(authenticateJwt(signed(VALID_CLAIMS, forged, JWSAlgorithm.ES256))
                        .credentialError())
                .hasValueSatisfying(error -> assertThat(error.retryable()).isFalse());
    }

    @Test
    void acceptsOnlyTheIssuersSignature() throws Exception {
        reload();
        JWK publicAsSecret = new OctetSequenceKey.Builder(
                        key.toECKey().toPublicKey().getEncoded())
                .keyID("first")
                .build();

        assertThat(errorOf(new PlainObject(payload(VALID_CLAIMS)).serialize())).contains("signed");
        assertThat(errorOf(signed(VALID_CLAIMS, publicAsSecret, JWSAlgorithm.HS256)))
                .contains("RSA or ECDSA");
        assertThat(errorOf(signed(
                        VALID_CLAIMS,
                        new ECKeyGenerator(Curve.P_256).keyID("first").generate(),
                        JWSAlgorithm.ES256)))
                .contains("auth.jwt-keys");
        assertThat(errorOf(signed(VALID_CLAIMS).replaceFirst("[^.]*$", "A".repeat(86))))
                .as("zeros")
                .contains("auth.jwt-keys");
        ParserFuzzer.text(
                JwtAuthenticatorTest.class,
                signed(VALID_CLAIMS),
                RateLimitExceededException.class,
                text -> assertThat(authenticateJwt(text).identity().names()).isSubsetOf("jwt:ana"));
    }

    @Test
    void rejectsNonCanonicalEncodings() throws Exception {
        reload();
        String jwt = signed(VALID_CLAIMS);
        String start = jwt.substring(0, jwt.length() - 1);
        char last = jwt.charAt(jwt.length() - 1); // has four unused Base64 bits

        assertThat(authenticateJwt(jwt).credentialError()).isEmpty();
        assertThat(List.of(jwt + "!", jwt + "==", jwt + ",", "\0" + jwt, start + ' ' + last, start + (char) (last + 1)))
                .allSatisfy(other ->
                        assertThat(authenticateJwt(other).identity().names()).isEmpty());
    }

    @Test
    void followsKeyRotationAndKeepsKeysIfAFetchFails() throws Exception {
        reload();
        AuthenticationResult old = authenticateJwt(signed(VALID_CLAIMS));
        JWK next = new RSAKeyGenerator(2048).keyID("next").generate();
        String jwt = signed(VALID_CLAIMS, next, JWSAlgorithm.RS256);
        clock.advance(Duration.ofMinutes(1));
        assertThat(authenticateJwt(jwt).credentialError().orElseThrow().retryable())
                .as("worth another try")
                .isTrue();

        published = "<html>away</html>";
        reload();
        assertThat(old.stillValid().getAsBoolean()).isTrue();

        published = new JWKSet(next).toString();
        clock.advance(Duration.ofSeconds(1));
        reload();
        assertThat(authenticateJwt(jwt).identity().names()).containsExactly("jwt:ana");
        assertThat(old.stillValid().getAsBoolean()).isFalse();
    }

    @Test
    void rateLimitsSignatureVerificationPerAddress() throws Exception {
        reload();
        String known = signed(VALID_CLAIMS);
        String forged = known.replaceFirst("[^.]*$", "A".repeat(86));
        IntStream.range(0, CallerRateLimiter.SIGNATURES_PER_SECOND)
                .forEach(i -> authenticateJwt(i == 0 ? known : forged));

        assertThatThrownBy(() -> authenticateJwt(forged)).isInstanceOf(RateLimitExceededException.class);
        assertThat(authenticateJwt(known).credentialError()).isEmpty();
    }

    @Test
    void aRepeatedUnknownKeyIsRejectedAndDoesNotDelayARotation() throws Exception {
        reload();
        String former = signedBy("former");
        repeatFor(50, second -> former);
        assertThat(fetches).hasValue(2);
        assertThat(authenticateJwt(former).credentialError().orElseThrow().retryable())
                .isFalse();

        JWK next = new ECKeyGenerator(Curve.P_256).keyID("next").generate();
        published = new JWKSet(next).toString();
        String rotated = signed(VALID_CLAIMS, next, JWSAlgorithm.ES256);
        repeatFor(1, second -> rotated);
        assertThat(authenticateJwt(rotated).credentialError()).isEmpty();
    }

    @Test
    void aKeyThatIsPublishedLateArrivesWithinAMinute() throws Exception {
        reload();
        JWK late = new ECKeyGenerator(Curve.P_256).keyID("late").generate();
        String jwt = signed(VALID_CLAIMS, late, JWSAlgorithm.ES256);
        repeatFor(1, second -> jwt);
        published = new JWKSet(late).toString();
        repeatFor(60, second -> jwt);

        assertThat(authenticateJwt(jwt).credentialError()).isEmpty();
        assertThat(fetches).hasValue(3);
    }

    @Test
    void unknownKeyIdsCauseAtMostOneFetchInTwentySeconds() throws Exception {
        reload();
        repeatFor(60, second -> signedBy("key-" + second));

        assertThat(fetches).hasValue(1 + 3);
    }

    @Test
    void failedFetchesBackOff() throws Exception {
        reload();
        status = 503;
        repeatFor(60, second -> signedBy("key-" + second));

        assertThat(fetches).as("at 0, 1, 2, 4, 8, 16 and 32 s").hasValue(7);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'kty': 'EC', 'crv': 'BP-256', 'x': 'AA', 'y': 'AA'}",
                "{'kty': 'EC', 'crv': 'P-256', 'x': 'AA', 'y': 'AA'}",
                "{'kty': 'RSA', 'kid': 'next', 'n': 'AQ', 'e': 'AQAB'}",
                "{'kty': 'OKP', 'crv': 'Ed9', 'x': 'AA'}",
                "{'kty': 'AKP', 'alg': 'ML-DSA-44'}",
                "{'kty': 'oct', 'k': 'AA'}",
                "{'kty': 'RSA'}",
                "7",
                "null"
            })
    void anUnusableKeyDoesNotBlockRotationOrRevocation(String unusable) throws Exception {
        reload();
        AuthenticationResult revoked = authenticateJwt(signed(VALID_CLAIMS));
        JWK next = new ECKeyGenerator(Curve.P_256).keyID("next").generate();
        published = "{\"keys\": [" + unusable.replace('\'', '"') + ", " + next.toPublicJWK() + "]}";
        clock.advance(Duration.ofMinutes(5));
        reload();

        assertThat(authenticateJwt(signed(VALID_CLAIMS, next, JWSAlgorithm.ES256))
                        .credentialError())
                .isEmpty();
        assertThat(revoked.stillValid().getAsBoolean()).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            realm_access.roles           | 'realm_access': {'roles': ['ops']}
            resource_access.my.app.roles | 'resource_access': {'my': {}, 'my.app': {'roles': ['ops']}}
            https://example.com/roles    | 'https://example.com/roles': 'ops'
            a.b                          | 'a.b': 'ops', 'a': {'b': 'other'}
            a.b.c                        | 'a.b': {}, 'a': {'b': {'c': 'ops'}}
            """)
    void theClaimMayBeNestedAndMayContainDots(String path, String claims) throws Exception {
        auth = auth(path, Optional.empty());
        reload();

        assertThat(authenticateJwt(signed(VALID_CLAIMS.replace("'groups': 'ana'", claims)))
                        .identity()
                        .names())
                .containsExactly("jwt:ops");
        assertThat(errorOf(signed(VALID_CLAIMS))).contains("has no claim " + path);
    }

    @Test
    void theTokenIsReadForEveryFetchAndFollowsNoRedirect(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("token"), "first\r\n");
        auth = auth("groups", Optional.of(file));
        reload();
        Files.writeString(file, "second");
        status = 302;
        clock.advance(Duration.ofMinutes(5));
        reload();

        assertThat(authorizations).containsExactly("Bearer first", "Bearer second");
    }

    @Test
    void anUnusableTokenFileStopsTheStartWithoutShowingASecret(@TempDir Path directory) throws Exception {
        Path twoLines = Files.writeString(directory.resolve("token"), "secret\nsecret");
        for (Path file : List.of(twoLines, directory.resolve("secret"))) {
            assertThatThrownBy(() -> auth("groups", Optional.of(file)))
                    .hasMessageStartingWith("auth.jwt-keys-token-file")
                    .hasMessageNotContaining("secret");
        }
    }

    /** Presents a JWT once a second, and reloads as often as a node does. */
    private void repeatFor(int seconds, IntFunction<String> jwt) {
        for (int second = 0; second < seconds; second++) {
            clock.advance(Duration.ofSeconds(1));
            authenticateJwt(jwt.apply(second));
            reload();
        }
    }

    /** Returns a JWT with a dummy signature, which is never verified because no key has this id. */
    private static String signedBy(String unknownKeyId) {
        JWSHeader header =
                new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(unknownKeyId).build();
        return header.toBase64URL() + "." + payload(VALID_CLAIMS).toBase64URL() + ".AAAA";
    }

    private void reload() {
        auth.issuerKeys().forEach(JwtIssuerKeys::reload);
    }

    private AuthenticationResult authenticateJwt(String jwt) {
        return auth.authenticator().authenticate(RequestCredentials.of(List.of("Bearer " + jwt), null), ADDRESS);
    }

    private String errorOf(String jwt) {
        return authenticateJwt(jwt).credentialError().orElseThrow().reason();
    }

    private String signed(String claims) throws Exception {
        return signed(claims, key, JWSAlgorithm.ES256);
    }

    private static String signed(String claims, JWK with, JWSAlgorithm algorithm) throws Exception {
        JWSObject jwt = new JWSObject(
                new JWSHeader.Builder(algorithm).keyID(with.getKeyID()).build(), payload(claims));
        jwt.sign(new DefaultJWSSignerFactory().createJWSSigner(with, algorithm));
        return jwt.serialize();
    }

    private static Payload payload(String claims) {
        return new Payload(claims.replace('\'', '"'));
    }
}
