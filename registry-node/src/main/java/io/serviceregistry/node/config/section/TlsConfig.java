package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.config.value.RangeCheck;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * TLS settings for all ports of a node. All files are in PEM format.
 *
 * @param cert the node's certificate, followed by its intermediate certificates
 * @param ca the trusted root certificates for clients, and also for nodes unless {@code nodesCa} is set
 * @param reloadEvery the interval at which the files are reloaded
 * @param connectionAge the maximum age of gRPC and Raft connections, since an open connection keeps using its original certificates
 */
public record TlsConfig(
        NodeTlsMode mode,
        Optional<Path> cert,
        Optional<Path> key,
        Optional<Path> ca,
        Optional<Path> nodesCa,
        Duration reloadEvery,
        Duration connectionAge) {
    public static final String CERT = "tls.cert";
    public static final String KEY = "tls.key";
    public static final String CA = "tls.ca";
    public static final String NODES_CA = "tls.nodes-ca";

    public TlsConfig {
        require(mode, CERT, cert);
        require(mode, KEY, key);
        require(mode, CA, ca);
        RangeCheck.check("tls.reload-every", reloadEvery, "100ms", "1h");
        RangeCheck.check("tls.connection-age", connectionAge, "5s", "24h");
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
}
