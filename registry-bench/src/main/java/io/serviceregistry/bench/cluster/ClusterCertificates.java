package io.serviceregistry.bench.cluster;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.serviceregistry.internal.file.FileMode;
import io.serviceregistry.internal.file.StagedFile;
import io.serviceregistry.testkit.Unchecked;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

/**
 * The TLS key and certificate files of a test cluster. Each renewal is also one of the three steps of a root CA rotation: the nodes trust
 * both roots, get certificates from the new root, then trust only the new root. Two roots alternate, and clients trust both. Thread-safe.
 */
public final class ClusterCertificates {
    /** The number of certificate renewals in one root CA rotation. */
    public static final int ROTATION_STEPS = 3;

    private static final Duration VALIDITY =
            Duration.ofDays(60); // before and after now, as clocks jump by up to 11 days

    private final Path directory;
    private final List<X509Bundle> roots = List.of(root("A"), root("B"));
    private final Map<String, CertificateBuilder> nodes = new TreeMap<>();
    private int renewals;

    public ClusterCertificates(Path directory) {
        this.directory = directory.toAbsolutePath();
        write(clientTrustFile(), bothRoots());
    }

    /**
     * Creates the key and certificate of a node. The key never changes, because a node that started between the writes of a new key and its
     * certificate would exit.
     */
    public synchronized void add(String clusterId, String node, String host) {
        add(URI.create("spiffe://" + clusterId + "/node/" + node), node, host);
    }

    /** Creates the key and certificate of a read replica. */
    synchronized void addReplica(String clusterId, String node, String host) {
        add(URI.create("spiffe://" + clusterId + "/replica"), node, host);
    }

    private void add(URI identity, String node, String host) {
        CertificateBuilder request = request(node)
                .addSanUriName(identity)
                .addSanIpAddress(host)
                .addExtendedKeyUsageServerAuth()
                .addExtendedKeyUsageClientAuth();
        X509Bundle first = build(() -> request.buildIssuedBy(roots.get(0)));
        write(directory.resolve(node + ".key"), first.getPrivateKeyPEM());
        nodes.put(node, request.publicKey(first.getKeyPair().getPublic()));
        issue();
    }

    /** Issues a new certificate to every node, and advances the root CA rotation by one step. */
    public synchronized void renew() {
        renewals++;
        issue();
    }

    public synchronized int renewals() {
        return renewals;
    }

    public Path clientTrustFile() {
        return directory.resolve("clients-ca.pem");
    }

    /** Returns the {@code tls} section of a node that reloads its files every second, and limits the age of connections. */
    public String settings(String node, Duration connectionAge) {
        return settings(node) + "  reload-every: 1s\n  connection-age: " + connectionAge.toSeconds() + "s\n";
    }

    /** Returns the {@code tls} section of a node's configuration, with the default intervals. */
    public String settings(String node) {
        return """
                tls:
                  mode: required
                  cert: "%1$s/%2$s.pem"
                  key: "%1$s/%2$s.key"
                  ca: "%1$s/ca.pem"
                """.formatted(directory, node);
    }

    private void issue() {
        X509Bundle issuer = roots.get((renewals + 1) / ROTATION_STEPS % roots.size());
        write(directory.resolve("ca.pem"), renewals % ROTATION_STEPS == 0 ? issuer.getCertificatePEM() : bothRoots());
        nodes.forEach((node, request) -> write(
                directory.resolve(node + ".pem"),
                build(() -> request.buildIssuedBy(issuer)).getCertificatePEM()));
    }

    private String bothRoots() {
        return roots.stream().map(X509Bundle::getCertificatePEM).collect(Collectors.joining());
    }

    private static X509Bundle root(String name) {
        return build(request("root " + name).setIsCertificateAuthority(true)::buildSelfSigned);
    }

    private static CertificateBuilder request(String name) {
        Instant now = Instant.now();
        return new CertificateBuilder()
                .subject("CN=" + name)
                .notBefore(now.minus(VALIDITY))
                .notAfter(now.plus(VALIDITY));
    }

    private static X509Bundle build(Callable<X509Bundle> builder) {
        try {
            return builder.call();
        } catch (Exception e) { // Netty declares no narrower type
            throw new IllegalStateException("failed to create a certificate", e);
        }
    }

    /** Replaces a file atomically. Only the owner can read it. */
    private void write(Path file, String text) {
        Unchecked.run(() -> Files.createDirectories(directory));
        Unchecked.run(
                () -> StagedFile.replaceWithoutFsync(file, text.getBytes(StandardCharsets.UTF_8), FileMode.OWNER_ONLY));
    }
}
