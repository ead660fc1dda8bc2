package io.serviceregistry.bench.cluster;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

/**
 * The files of TLS of a cluster. Each renewal is also one of the three steps that change the root: nodes trust both, get
 * certificates of the new one, trust that alone. Two roots take turns, and clients trust both. Thread-safe.
 */
public final class Certificates {
    /** Renewals that change the root once. */
    public static final int STEPS = 3;

    private static final Duration VALID = Duration.ofDays(60); // in both directions: wall clocks jump by eleven days

    private final Path directory;
    private final List<X509Bundle> roots = List.of(root("A"), root("B"));
    private final Map<String, CertificateBuilder> nodes = new TreeMap<>();
    private int renewals;

    Certificates(Path directory) {
        this.directory = directory.toAbsolutePath();
        write(forClients(), bothRoots());
    }

    /** Makes the files of a node. It keeps its key: one that started between a new key and its certificate would end. */
    synchronized void add(String clusterId, String node, String host) {
        CertificateBuilder request = request(node)
                .addSanUriName(URI.create("spiffe://" + clusterId + "/node/" + node))
                .addSanIpAddress(host)
                .addExtendedKeyUsageServerAuth()
                .addExtendedKeyUsageClientAuth();
        X509Bundle first = make(() -> request.buildIssuedBy(roots.get(0)));
        write(directory.resolve(node + ".key"), first.getPrivateKeyPEM());
        nodes.put(node, request.publicKey(first.getKeyPair().getPublic()));
        issue();
    }

    /** Gives every node a new certificate. */
    public synchronized void renew() {
        renewals++;
        issue();
    }

    public synchronized int renewals() {
        return renewals;
    }

    Path forClients() {
        return directory.resolve("clients-ca.pem");
    }

    /** A node's section of the configuration. */
    String settings(String node, Duration connectionAge) {
        return """
                tls:
                  mode: required
                  cert: "%1$s/%2$s.pem"
                  key: "%1$s/%2$s.key"
                  ca: "%1$s/ca.pem"
                  reload-every: 1s
                  connection-age: %3$ss
                """.formatted(directory, node, connectionAge.toSeconds());
    }

    private void issue() {
        X509Bundle issuer = roots.get((renewals + 1) / STEPS % roots.size());
        write(directory.resolve("ca.pem"), renewals % STEPS == 0 ? issuer.getCertificatePEM() : bothRoots());
        nodes.forEach((node, request) -> write(
                directory.resolve(node + ".pem"),
                make(() -> request.buildIssuedBy(issuer)).getCertificatePEM()));
    }

    private String bothRoots() {
        return roots.stream().map(X509Bundle::getCertificatePEM).collect(Collectors.joining());
    }

    private static X509Bundle root(String name) {
        return make(request("root " + name).setIsCertificateAuthority(true)::buildSelfSigned);
    }

    private static CertificateBuilder request(String name) {
        Instant now = Instant.now();
        return new CertificateBuilder()
                .subject("CN=" + name)
                .notBefore(now.minus(VALID))
                .notAfter(now.plus(VALID));
    }

    private static X509Bundle make(Callable<X509Bundle> making) {
        try {
            return making.call();
        } catch (Exception e) { // all that Netty declares
            throw new IllegalStateException("a certificate cannot be made", e);
        }
    }

    /** In one step, and for its owner alone, as temporary files are. */
    private void write(Path file, String text) {
        try {
            Path staged = Files.createTempFile(Files.createDirectories(directory), "staged", "");
            Files.move(Files.writeString(staged, text), file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
