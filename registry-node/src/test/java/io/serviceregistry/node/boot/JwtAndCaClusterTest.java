package io.serviceregistry.node.boot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.testkit.NodeTlsFiles;
import io.serviceregistry.node.testkit.TestCertificateAuthority;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node configured as in Kubernetes: its CA comes from cert-manager, and its JWT keys come from the API server. */
class JwtAndCaClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Test
    void acceptsServiceAccountTokensAndReportsTheExpiryOfItsCa(@TempDir Path directory) throws Exception {
        Instant caExpiry = Instant.now().plus(Duration.ofDays(2)).truncatedTo(ChronoUnit.SECONDS);
        NodeTlsFiles files =
                NodeTlsFiles.issued(directory, TestCertificateAuthority.expiringAt(caExpiry), "test", "n1");
        TestCertificateAuthority kubernetes = new TestCertificateAuthority();
        ECKey key = new ECKeyGenerator(Curve.P_256).keyID("k").generate();
        HttpsServer apiServer = apiServer(kubernetes, key);
        String settings = InProcessCluster.QUICK_STOP
                + files.section(NodeTlsMode.ACCEPT)
                + """
                auth:
                  jwt-issuer: kubernetes
                  jwt-audience: registry
                  jwt-keys: https://127.0.0.1:%d/openid/v1/jwks
                  jwt-keys-ca: %s
                  jwt-keys-token-file: %s
                  jwt-claim: kubernetes.io.serviceaccount.name
                """.formatted(
                        apiServer.getAddress().getPort(),
                        Files.writeString(
                                directory.resolve("ca.crt"), kubernetes.root().getCertificatePEM()),
                        Files.writeString(directory.resolve("token"), "node-token\n"));
        JWSObject jwt = new JWSObject(
                new JWSHeader.Builder(JWSAlgorithm.ES256).keyID("k").build(), new Payload("""
                {"iss": "kubernetes", "aud": ["registry"], "exp": 4000000000,
                 "kubernetes.io": {"serviceaccount": {"name": "payments"}}}"""));
        jwt.sign(new ECDSASigner(key));

        try (InProcessCluster nodes = new InProcessCluster(1, directory.resolve("data"), settings)) {
            HttpClient http = HttpClient.newHttpClient();
            HttpRequest whoAmI = HttpRequest.newBuilder(
                            URI.create("http://127.0.0.1:" + nodes.port("n1", PortType.HTTP) + "/v1/whoami"))
                    .header("authorization", "Bearer " + jwt.serialize())
                    .build();
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(
                                    http.send(whoAmI, BodyHandlers.ofString()).body())
                            .contains("jwt:payments"));
            assertThat(nodes.status("n1").getTls().getCertificateExpiresAtMillis())
                    .isEqualTo(caExpiry.toEpochMilli());
        } finally {
            apiServer.stop(0);
        }
    }

    private static HttpsServer apiServer(TestCertificateAuthority authority, ECKey key) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                authority
                        .issue(TestCertificateAuthority.request())
                        .toKeyManagerFactory()
                        .getKeyManagers(),
                null,
                null);
        HttpsServer server = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(context));
        server.createContext("/openid/v1/jwks", exchange -> {
            boolean authorized =
                    "Bearer node-token".equals(exchange.getRequestHeaders().getFirst("Authorization"));
            exchange.sendResponseHeaders(authorized ? 200 : 401, 0);
            exchange.getResponseBody().write(("{\"keys\": [" + key.toPublicJWK() + "]}").getBytes(UTF_8));
            exchange.close();
        });
        server.start();
        return server;
    }
}
