package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.ConfigKeys;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TlsProvider;
import io.serviceregistry.node.config.value.TypedConfigReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * TLS settings for all ports of a node. All files are in PEM format.
 *
 * @param ca the trusted root certificates for clients, and also for nodes unless {@code nodesCa} is set
 * @param connectionAge the maximum age of gRPC and Raft connections, since an open connection keeps using its original certificates
 */
public record TlsConfig(
        NodeTlsMode mode,
        Optional<Path> cert,
        Optional<Path> key,
        Optional<Path> ca,
        Optional<Path> nodesCa,
        Duration reloadEvery,
        Duration connectionAge,
        TlsProvider provider) {
    public static final String CERT = "tls.cert";
    public static final String KEY = "tls.key";
    public static final String CA = "tls.ca";
    public static final String NODES_CA = "tls.nodes-ca";

    public TlsConfig {
        require(mode, CERT, cert);
        require(mode, KEY, key);
        require(mode, CA, ca);
    }

    /** Returns the first TLS file key that is set, or empty if none is. */
    public Optional<String> findKeyWithFile() {
        return cert.map(file -> CERT)
                .or(() -> key.map(file -> KEY))
                .or(() -> ca.map(file -> CA))
                .or(() -> nodesCa.map(file -> NODES_CA));
    }

    private static void require(NodeTlsMode mode, String key, Optional<Path> file) {
        if (mode.acceptsTls() && file.isEmpty()) {
            throw new ConfigException(
                    key,
                    key + " is missing, and tls.mode is " + mode.configValue() + ": set it in the file or as "
                            + ConfigKeys.envVariable(key));
        }
    }

    public static TlsConfig read(TypedConfigReader values) {
        SettingsSection section = values.section("tls", "TLS", """
                These settings apply to all ports but DNS. See [Security](../operations/security.md). All files are in PEM format.""");
        return new TlsConfig(
                section.choice("tls.mode", NodeTlsMode.OFF, """
                        `accept` and `prefer` are the intermediate steps for enabling TLS without downtime, and accept both TLS and plaintext.
                        With `accept`, the node itself still connects to other nodes in plaintext."""),
                section.file(CERT, """
                        The file with the node's certificate, followed by its chain. The certificate's only URI subject alternative name
                        must be `spiffe://CLUSTER/node/NODE`."""),
                section.file(KEY, "The private key of that certificate."),
                section.file(
                        CA, "The trusted root certificates for clients, and for nodes unless `tls.nodes-ca` is set."),
                section.file(NODES_CA, "The trusted root certificates for nodes, if they differ from `tls.ca`."),
                section.duration("tls.reload-every", "10s", "100ms..1h", """
                        The interval at which the files are reloaded. Invalid files are not applied."""),
                section.duration("tls.connection-age", "1h", "5s..24h", """
                        The age at which gRPC and Raft connections are re-established, so that certificates are verified again."""),
                section.choice("tls.provider", TlsProvider.JDK, """
                        The TLS implementation of the gRPC and HTTP ports. `boringssl` has cheaper handshakes, but does not support client
                        certificates with Ed25519 or P-521 keys. If it cannot be used, the node logs a warning and uses `jdk`."""));
    }
}
