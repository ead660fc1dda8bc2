package io.serviceregistry.cli.xds;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.text.GrpcAddress;
import io.serviceregistry.client.ClientTls;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings that the bootstrap files of gRPC and Envoy have in common.
 *
 * @param tls the TLS settings, or null for plaintext
 * @param token the client's token, or null
 * @param clientId the name of the client in the logs of the nodes
 * @param zone the client's zone, or an empty string
 * @param namespace the namespace of names that specify none
 */
public record XdsBootstrapSettings(
        List<GrpcAddress> servers,
        @Nullable ClientTls tls,
        @Nullable String token,
        String clientId,
        String zone,
        String namespace) {

    public XdsBootstrapSettings {
        servers = servers.stream().distinct().toList();
        if (servers.isEmpty()) {
            throw new IllegalArgumentException("address: '' (expected: host:port)");
        }
        if (clientId.isBlank()) {
            throw new IllegalArgumentException("id: '" + clientId + "' (expected: a name)");
        }
        if (!namespace.matches("[A-Za-z0-9._-]{1,255}")) {
            throw new IllegalArgumentException(
                    "namespace: '" + namespace + "' (expected: 1 to 255 of A-Z a-z 0-9 . _ -)");
        }
        // The Java client library enforces the same rule.
        if (token != null && tls == null && !servers.stream().allMatch(GrpcAddress::isLoopback)) {
            throw new IllegalArgumentException("a token requires TLS, except to localhost: set --ca, or, for a client"
                    + " without TLS, pass the address of a local TLS tunnel");
        }
    }

    /** Adds the description of the client to a bootstrap file, and returns it. */
    ObjectNode putNode(ObjectNode bootstrap) {
        ObjectNode node = bootstrap.putObject("node").put("id", clientId);
        // gRPC for Node.js rejects a file without a locality.
        node.putObject("locality").put("zone", zone);
        node.putObject("metadata").put("namespace", namespace);
        return node;
    }

    /** Returns a path for a bootstrap file. It is absolute, because the client may run in another directory. */
    static String pathOf(Path file) {
        return file.toAbsolutePath().normalize().toString();
    }

    /** Returns a description that omits the token. */
    @Override
    public String toString() {
        return "XdsBootstrapSettings" + servers;
    }
}
