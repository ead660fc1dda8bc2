package io.serviceregistry.node.testkit;

import io.netty.pkitesting.X509Bundle;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.NodeConfigLoader;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.time.Clock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The TLS certificate, key and CA files of one node, in a directory that other nodes may share. */
public record NodeTlsFiles(Path directory, String clusterId, String nodeId) {
    /** Writes a node certificate issued by the authority, along with its key and the authority's root certificate. */
    public static NodeTlsFiles issued(
            Path directory, TestCertificateAuthority authority, String clusterId, String nodeId) throws Exception {
        NodeTlsFiles files = new NodeTlsFiles(directory, clusterId, nodeId);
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

    public void trust(TestCertificateAuthority... authorities) throws IOException {
        replace(
                ca(),
                Stream.of(authorities)
                        .map(each -> each.root().getRootCertificatePEM())
                        .collect(Collectors.joining()));
    }

    /** Returns the {@code tls} section of a node configuration, to which more keys may be appended. */
    public String section(NodeTlsMode mode) {
        return "tls:\n  mode: %s\n  cert: %s\n  key: %s\n  ca: %s\n".formatted(mode.configValue(), cert(), key(), ca());
    }

    public NodeTls open(NodeTlsMode mode, Clock clock) throws StartException {
        return new NodeTls(config(mode, Map.of()), clock);
    }

    /** Returns a node configuration with these TLS files and placeholder addresses, for a node that is never started. */
    public NodeConfig config(NodeTlsMode mode, Map<String, String> environment) {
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
