package io.serviceregistry.cli.command.apply;

import static io.serviceregistry.cli.agent.TestProcesses.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.command.RegistryCtl;
import io.serviceregistry.cli.command.common.ProcessContext;
import io.serviceregistry.cli.testkit.RecordingTerminal;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.client.ClientTls;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.boot.Node;
import io.serviceregistry.node.testkit.NodeConfigs;
import io.serviceregistry.node.testkit.RecordingFaultHandler;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** One real node with TLS, access control and keys, and the means to run commands against it. In a command, ~ stands for its folder. */
final class SharedSecureNode implements AutoCloseable {

    final Path folder = Files.createTempDirectory("secure-node");
    final RegistryClient client;
    private final Node node;
    private final String address;
    private final int httpPort;
    private final HttpClient http;

    SharedSecureNode() throws Exception {
        List<Integer> ports = FreePorts.find(4);
        httpPort = ports.get(3);
        address = "127.0.0.1:" + ports.get(0);
        run(0, "certs init ~/certs --cluster prod n1=127.0.0.1");
        run(0, "token new ana --out ~/ana.token --operators ~/operators");
        String yaml = """
                cluster:
                  id: prod
                  members: [{id: n1, grpc: "%s", peer: "127.0.0.1:%d", raft: "127.0.0.1:%d", http: "127.0.0.1:%d"}]
                node: {id: n1, data-dir: "~/data"}
                tls: {mode: required, cert: "~/certs/n1/node.pem", key: "~/certs/n1/node.key", ca: "~/certs/ca.pem"}
                auth: {operators: "~/operators", mode: closed}
                kv: {enabled: true, max-value-size: 128KiB}
                checks: {allow: loopback}
                consul: {enabled: true, namespace: compat}
                eureka: {enabled: true, namespace: compat}
                """.formatted(address, ports.get(1), ports.get(2), httpPort);
        node = Node.start(NodeConfigs.disposable(yaml.replace("~", folder.toString())), new RecordingFaultHandler());
        client = clientWith("ana.token");
        http = HttpClient.newBuilder()
                .sslContext(trusting(folder.resolve("certs/ca.pem")))
                .build();
        eventually().untilAsserted(() -> run(0, "kv put ready yes"));
    }

    @Override
    public void close() throws IOException {
        client.close();
        assertThat(node.stop()).isEmpty();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    RegistryClient clientWith(String tokenFile) {
        return RegistryClient.builder()
                .addresses(address)
                .tls(ClientTls.trusting(folder.resolve("certs/ca.pem")))
                .tokenFile(folder.resolve(tokenFile))
                .build();
    }

    /** Sends JSON with single quotes as an operator, and returns the response. The Consul and Eureka APIs serve the namespace compat. */
    String http(int status, String method, String path, String json) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + httpPort + path))
                .header(
                        "Authorization",
                        "Bearer "
                                + Files.readString(folder.resolve("ana.token")).strip())
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
                .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response::body).isEqualTo(status);
        return response.body();
    }

    private static SSLContext trusting(Path ca) throws Exception {
        KeyStore roots = KeyStore.getInstance("JKS");
        roots.load(null, null);
        roots.setCertificateEntry(
                "ca",
                CertificateFactory.getInstance("X.509")
                        .generateCertificate(new ByteArrayInputStream(Files.readAllBytes(ca))));
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(roots);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    Path write(String set, String yaml) throws IOException {
        return Files.writeString(
                Files.createDirectories(folder.resolve(set)).resolve("all.yaml"), "set: " + set + '\n' + yaml);
    }

    String apply(int exitCode, String set, String yaml, String options) throws IOException {
        write(set, yaml);
        return run(exitCode, "apply -f ~/" + set + ' ' + options);
    }

    /** Runs a command as an operator, unless it names a token. Returns its output, or its error if it is expected to fail. */
    String run(int exitCode, String line) {
        RecordingTerminal printed = execute(exitCode, line);
        return exitCode == 0 ? printed.out() : printed.err();
    }

    RecordingTerminal execute(int exitCode, String line) {
        return execute(exitCode, line, null);
    }

    /** Runs a command at a terminal, unless {@code typed} is null. */
    RecordingTerminal execute(int exitCode, String line, @Nullable String typed) {
        String[] arguments = Stream.of(line.split(" "))
                .map(word -> word.replace("~", folder.toString()))
                .toArray(String[]::new);
        return executeWords(exitCode, arguments, typed);
    }

    /** Runs a command whose arguments may contain any character. As in a shell, the first word may set a variable. */
    RecordingTerminal executeWords(int exitCode, String[] words, @Nullable String typed) {
        RecordingTerminal printed = new RecordingTerminal();
        Map<String, String> environment = new HashMap<>(Map.of(
                "REGISTRY_ADDRESSES",
                address,
                "REGISTRY_CA",
                folder + "/certs/ca.pem",
                "REGISTRY_TOKEN_FILE",
                folder + "/ana.token"));
        boolean assigns = words[0].startsWith("REGISTRY_");
        if (assigns) {
            String[] variable = words[0].split("=", 2);
            environment.put(variable[0], variable[1]);
        }
        String[] arguments = Arrays.copyOfRange(words, assigns ? 1 : 0, words.length);
        ProcessContext context =
                new ProcessContext(environment, null, "registryctl", folder, printed.terminal(), new SystemCliClock());
        if (typed != null) {
            context.terminal().acceptAnswersFrom(new ByteArrayInputStream(typed.getBytes(StandardCharsets.UTF_8)));
        }
        assertThat(RegistryCtl.commandLine(context, arguments).execute(arguments))
                .as(() -> String.join(" ", arguments) + '\n' + printed.out() + printed.err())
                .isEqualTo(exitCode);
        return printed;
    }
}
