package io.serviceregistry.bench.benchmark.visibility;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.serviceregistry.bench.cluster.DirectoryDeleter;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.testkit.ServerProcess;
import io.serviceregistry.testkit.SystemCommand;
import io.serviceregistry.testkit.Unchecked;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * A real Kubernetes control plane on loopback, started with the checkout's {@code .ci/kubernetes/control-plane}, and an administrator's
 * client for it. Requests are thread-safe; starting and closing are not.
 */
final class KubernetesControlPlane implements AutoCloseable {
    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(1);

    private final String script;
    private final Path directory;
    private final String url;
    private final String authorization;
    private final HttpClient client;
    private final List<ServerProcess> processes = new ArrayList<>();

    /** Writes the configuration without starting anything. Throws {@link IllegalStateException} if Kubernetes is not installed. */
    KubernetesControlPlane(Path checkout, Path directory) throws IOException {
        this.script = checkout.resolve(".ci/kubernetes/control-plane").toString();
        this.directory = directory;
        List<Integer> ports = FreePorts.find(3);
        SystemCommand.run(command("init", ports.stream().map(String::valueOf)));
        this.url = "https://127.0.0.1:" + ports.get(0);
        this.authorization = "Bearer " + Files.readString(tokenFile()).strip();
        this.client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(trusting(caFile()))
                .build();
    }

    /** Starts etcd and the API server, and waits until they are ready. */
    void startApiServer() {
        start("etcd");
        start("apiserver");
        SystemCommand.run(command("await", Stream.of()));
    }

    void startControllers() {
        start("controllers");
    }

    String url() {
        return url;
    }

    Path caFile() {
        return directory.resolve("ca.crt");
    }

    Path tokenFile() {
        return directory.resolve("admin.token");
    }

    CompletableFuture<?> create(String path, String json) {
        return send("POST", path, "application/json", json);
    }

    CompletableFuture<?> patch(String path, String json) {
        return send("PATCH", path, "application/merge-patch+json", json);
    }

    /** Opens a watch and returns the events from now on, one JSON object per line. The stream blocks until the next event arrives. */
    Stream<String> watch(String path) {
        // Starts at the version of a list, because a watch without a version may deliver nothing with an old etcd.
        HttpRequest list = request(path + "?limit=1").build();
        String version = Unchecked.get(() -> new ObjectMapper()
                        .readTree(client.send(list, BodyHandlers.ofString()).body()))
                .at("/metadata/resourceVersion")
                .asText();
        HttpRequest request =
                request(path + "?watch=true&resourceVersion=" + version).build();
        return Unchecked.get(() -> client.send(request, BodyHandlers.ofLines())).body();
    }

    /** Kills the processes and deletes etcd's data. The logs remain. */
    @Override
    public void close() {
        ServerProcess.killAll(processes);
        if (Files.exists(directory.resolve("etcd"))) {
            DirectoryDeleter.delete(directory.resolve("etcd"));
        }
    }

    private CompletableFuture<?> send(String method, String path, String contentType, String json) {
        HttpRequest request = request(path)
                .header("Content-Type", contentType)
                .method(method, BodyPublishers.ofString(json))
                .build();
        return client.sendAsync(request, BodyHandlers.ofString()).thenAccept(response -> {
            if (response.statusCode() / 100 != 2) {
                throw new IllegalStateException("the API server returned HTTP status " + response.statusCode());
            }
        });
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(url + path))
                .header("Authorization", authorization)
                .timeout(REQUEST_TIMEOUT);
    }

    private void start(String component) {
        Path log = directory.resolve(component + ".log");
        processes.add(ServerProcess.start(component, command(component, Stream.of()), directory, log));
    }

    private List<String> command(String name, Stream<String> arguments) {
        return Stream.concat(Stream.of(script, name, directory.toString()), arguments)
                .toList();
    }

    private static SSLContext trusting(Path caFile) throws IOException {
        try (InputStream pem = Files.newInputStream(caFile)) {
            KeyStore roots = KeyStore.getInstance(KeyStore.getDefaultType());
            roots.load(null, null);
            roots.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(pem));
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(roots);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException(caFile + " is not a usable CA certificate", e);
        }
    }
}
