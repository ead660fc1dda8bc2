package io.serviceregistry.bench.robustness.workload;

import io.serviceregistry.bench.cluster.RegistryCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Sends each HTTP request to a random node, healthy or not, without retries. Confined to one thread. */
public final class RandomNodeHttpClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final HttpClient client;
    private final List<String> nodes;
    private final String token;
    private final RandomGenerator random;

    public RandomNodeHttpClient(RegistryCluster cluster, RandomGenerator random) {
        Optional<Path> roots = cluster.credentials().roots();
        HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
        roots.map(RandomNodeHttpClient::trusting).ifPresent(builder::sslContext);
        String scheme = roots.isPresent() ? "https://" : "http://";
        this.client = builder.build();
        this.nodes = cluster.ids().stream()
                .map(id -> scheme + cluster.member(id).http())
                .toList();
        this.token = cluster.credentials().token();
        this.random = random;
    }

    /**
     * Sends a request with a JSON body, or with none if the body is empty.
     *
     * @param headers names and values, alternating
     * @return the response if its status is 2xx; empty after any other status, a timeout or a connection failure
     */
    CompletableFuture<Optional<HttpResponse<String>>> send(String method, String path, String body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(nodes.get(random.nextInt(nodes.size())) + path))
                .timeout(TIMEOUT)
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        if (!body.isEmpty()) {
            request.header("Content-Type", "application/json");
        }
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        if (headers.length > 0) {
            request.headers(headers);
        }
        return client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .thenApply(response -> Optional.of(response).filter(each -> each.statusCode() / 100 == 2))
                .exceptionally(failure -> Optional.empty());
    }

    private static SSLContext trusting(Path roots) {
        try (InputStream pem = Files.newInputStream(roots)) {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (Certificate root : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
                store.setCertificateEntry("root-" + store.size(), root);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException("failed to load the CA certificates from " + roots, e);
        }
    }
}
