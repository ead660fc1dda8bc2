package io.serviceregistry.node.testkit;

import io.netty.pkitesting.X509Bundle;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.NodeConfigLoader;
import io.serviceregistry.node.config.TlsMode;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.tls.Tls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The TLS certificate, key and CA files of one node, in a directory that other nodes may share. */
public record NodeFiles(Path directory, String clusterId, String nodeId) {
    /** Writes a node certificate issued by the authority, along with its key and the authority's root certificate. */
    public static NodeFiles issued(Path directory, Authority authority, String clusterId, String nodeId)
            throws Exception {
        NodeFiles files = new NodeFiles(directory, clusterId, nodeId);
        files.use(authority.node(clusterId, nodeId));
        files.trust(authority);
        return files;
    }

    public Path cert() {
        return file(".pem");
    }

    public Path key() {
        return file(".key");
    }

    public Path ca() {
        return file("-ca.pem");
    }

    public void use(X509Bundle certificate) throws IOException {
        replace(cert(), certificate.getCertificatePathPEM());
        replace(key(), certificate.getPrivateKeyPEM());
    }

    public void trust(Authority... authorities) throws IOException {
        replace(
                ca(),
                Stream.of(authorities)
                        .map(each -> each.root().getRootCertificatePEM())
                        .collect(Collectors.joining()));
    }

    /** Returns the {@code tls} section of a node configuration, to which more keys may be appended. */
    public String section(TlsMode mode) {
        return "tls:\n  mode: %s\n  cert: %s\n  key: %s\n  ca: %s\n".formatted(mode.word(), cert(), key(), ca());
    }

    public Tls open(TlsMode mode, Clock clock) throws StartException {
        return new Tls(config(mode, Map.of()), clock);
    }

    /** Returns a node configuration with these TLS files and placeholder addresses, for a node that is never started. */
    public NodeConfig config(TlsMode mode, Map<String, String> environment) {
        return NodeConfigLoader.parse("""
                cluster:
                  id: %s
                  members:
                    - {id: %s, grpc: "127.0.0.1:1", peer: "127.0.0.1:2", raft: "127.0.0.1:3"}
                node: {id: %s, data-dir: unused}
                """.formatted(clusterId, nodeId, nodeId) + section(mode), environment);
    }

    private Path file(String end) {
        return directory.resolve(clusterId + '-' + nodeId + end);
    }

    private void replace(Path file, String text) throws IOException {
        Files.move(Files.writeString(file(".new"), text), file, StandardCopyOption.ATOMIC_MOVE);
    }
}
