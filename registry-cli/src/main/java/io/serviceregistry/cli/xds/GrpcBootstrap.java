package io.serviceregistry.cli.xds;

import static io.serviceregistry.cli.xds.XdsBootstrapSettings.pathOf;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.text.GrpcAddress;
import io.serviceregistry.client.ClientTls;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The bootstrap file of a gRPC client, as specified by gRFC A27 and A65.
 *
 * <p>A client uses a second entry of {@code xds_servers} only for resources that it has not cached (gRFC A71). To keep receiving changes
 * after the loss of a node, it needs one entry that resolves to all nodes. The addresses are therefore joined wherever the client can
 * resolve a list.
 */
public final class GrpcBootstrap {
    private final XdsClientType client;
    private final XdsBootstrapSettings settings;

    /** Creates a bootstrap file, or throws {@link IllegalArgumentException} if the client cannot use the TLS settings or cannot fail over. */
    public GrpcBootstrap(XdsClientType client, XdsBootstrapSettings settings) {
        ClientTls tls = settings.tls();
        if (tls != null && client == XdsClientType.NODE) {
            throw new IllegalArgumentException(
                    "gRPC for Node.js cannot use TLS for xDS: pass the address of a local TLS"
                            + " tunnel, without --ca or REGISTRY_CA");
        }
        if (tls != null && tls.certificate().isPresent() && client == XdsClientType.JAVA) {
            throw new IllegalArgumentException(
                    "gRPC for Java cannot use a client certificate for xDS: pass --token-file instead of --cert");
        }
        this.client = client;
        this.settings = settings;
        if (serverUris().size() > 1 && !settings.servers().stream().allMatch(GrpcAddress::isLoopback)) {
            throw new IllegalArgumentException(
                    "this client does not switch between several addresses once it runs, and would"
                            + " receive no changes while its node is down: pass --address with one host name that resolves to all nodes");
        }
    }

    public ObjectNode json() {
        ObjectNode bootstrap = JsonNodeFactory.instance.objectNode();
        ArrayNode servers = bootstrap.putArray("xds_servers");
        for (String uri : serverUris()) {
            ObjectNode server = servers.addObject().put("server_uri", uri);
            putCredentials(server.putArray("channel_creds").addObject());
            server.putArray("server_features").add("xds_v3");
        }
        ObjectNode node = settings.putNode(bootstrap);
        if (settings.token() != null) {
            node.withObjectProperty("metadata").put("token", settings.token());
        }
        return bootstrap;
    }

    /** Returns the limitations of this file that the user must know about. */
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        ClientTls tls = settings.tls();
        if (tls != null && client == XdsClientType.JAVA) {
            tls.roots()
                    .ifPresent(roots -> warnings.add("gRPC for Java verifies the nodes with the JVM's trust store. Add "
                            + pathOf(roots) + " to it."));
        }
        return warnings;
    }

    private List<String> serverUris() {
        List<GrpcAddress> servers = settings.servers();
        return findListScheme()
                .map(scheme -> List.of(
                        servers.stream().map(GrpcAddress::toString).collect(Collectors.joining(",", scheme, ""))))
                .orElseGet(() -> servers.stream().map(GrpcBootstrap::uriOf).toList());
    }

    /**
     * Returns the URI scheme for a list of all addresses. Java and Go have none. With TLS a client would expect the whole list as the name
     * in the node's certificate.
     */
    private Optional<String> findListScheme() {
        List<GrpcAddress> servers = settings.servers();
        boolean resolvesLists = client == XdsClientType.NODE || client == XdsClientType.PYTHON;
        if (!resolvesLists || settings.tls() != null || servers.size() == 1) {
            return Optional.empty();
        }
        if (servers.stream().allMatch(GrpcAddress::isIpv4)) {
            return Optional.of("ipv4:");
        }
        return servers.stream().allMatch(GrpcAddress::isIpv6) ? Optional.of("ipv6:") : Optional.empty();
    }

    /** Names the scheme of a host name, because a host such as {@code unix} or {@code xds} would otherwise be parsed as one. */
    private static String uriOf(GrpcAddress server) {
        return server.host().isIp() ? server.toString() : "dns:///" + server;
    }

    private void putCredentials(ObjectNode credentials) {
        ClientTls tls = settings.tls();
        credentials.put("type", tls == null ? "insecure" : "tls");
        if (tls != null && client != XdsClientType.JAVA) {
            ObjectNode config = credentials.putObject("config");
            tls.roots().ifPresent(file -> config.put("ca_certificate_file", pathOf(file)));
            tls.certificate().ifPresent(file -> config.put("certificate_file", pathOf(file)));
            tls.key().ifPresent(file -> config.put("private_key_file", pathOf(file)));
        }
    }
}
