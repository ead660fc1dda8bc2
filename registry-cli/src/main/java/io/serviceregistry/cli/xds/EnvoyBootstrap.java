package io.serviceregistry.cli.xds;

import static io.serviceregistry.cli.xds.XdsBootstrapSettings.pathOf;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.text.GrpcAddress;
import io.serviceregistry.client.ClientTls;
import java.nio.file.Path;
import java.util.List;

/**
 * The bootstrap file of an Envoy proxy. Envoy receives a cluster and a route for each service of one namespace. Its one static
 * listener sends each HTTP request to the service that its {@code Host} header names.
 */
public final class EnvoyBootstrap {
    /** The static cluster of the nodes. No service can have this name, because it contains a slash. */
    private static final String REGISTRY_CLUSTER = "registry/xds";

    private static final String EXTENSIONS = "type.googleapis.com/envoy.extensions.";

    private final XdsBootstrapSettings settings;
    private final int listenerPort;

    /** Creates a bootstrap file whose listener is on 127.0.0.1. */
    public EnvoyBootstrap(XdsBootstrapSettings settings, int listenerPort) {
        if (listenerPort < 1 || listenerPort > GrpcAddress.MAX_PORT) {
            throw new IllegalArgumentException("port: " + listenerPort + " (expected: 1..65535)");
        }
        this.settings = settings;
        this.listenerPort = listenerPort;
    }

    /** Returns the file, or throws {@link IllegalArgumentException} if Envoy does not support the TLS settings. */
    public ObjectNode json() {
        ObjectNode bootstrap = JsonNodeFactory.instance.objectNode();
        // Envoy does not start dynamic configuration unless its node has a cluster.
        settings.putNode(bootstrap).put("cluster", settings.clientId());
        putDynamicResources(bootstrap.putObject("dynamic_resources"));
        ObjectNode resources = bootstrap.putObject("static_resources");
        putListener(resources.putArray("listeners").addObject());
        putRegistryCluster(resources.putArray("clusters").addObject());
        return bootstrap;
    }

    private void putDynamicResources(ObjectNode resources) {
        ObjectNode service = resources
                .putObject("ads_config")
                .put("api_type", "GRPC")
                .put("transport_api_version", "V3")
                .put("set_node_on_first_message_only", true)
                .putArray("grpc_services")
                .addObject();
        service.putObject("envoy_grpc")
                .put("cluster_name", REGISTRY_CLUSTER)
                .put("authority", settings.servers().get(0).toString());
        if (settings.token() != null) {
            // Not in the node's metadata, which Envoy also sends to access log and metrics services.
            service.putArray("initial_metadata")
                    .addObject()
                    .put("key", "authorization")
                    .put("value", "Bearer " + settings.token());
        }
        putAdsSource(resources, "cds_config");
    }

    private void putListener(ObjectNode listener) {
        putAddress(listener.put("name", "services"), "127.0.0.1", listenerPort);
        ObjectNode manager = putExtension(
                listener.putArray("filter_chains")
                        .addObject()
                        .putArray("filters")
                        .addObject(),
                "envoy.filters.network.http_connection_manager",
                "filters.network.http_connection_manager.v3.HttpConnectionManager");
        manager.put("stat_prefix", "services");
        manager.putObject("http_protocol_options").put("accept_http_10", true);
        manager.putArray("upgrade_configs").addObject().put("upgrade_type", "websocket");
        putAdsSource(manager.putObject("rds").put("route_config_name", "~services"), "config_source");
        putExtension(
                manager.putArray("http_filters").addObject(),
                "envoy.filters.http.router",
                "filters.http.router.v3.Router");
    }

    private void putRegistryCluster(ObjectNode cluster) {
        cluster.put("name", REGISTRY_CLUSTER)
                .put("type", "STRICT_DNS")
                .put("dns_lookup_family", "V4_PREFERRED")
                .put("connect_timeout", "5s");
        ArrayNode endpoints = cluster.putObject("load_assignment")
                .put("cluster_name", REGISTRY_CLUSTER)
                .putArray("endpoints")
                .addObject()
                .putArray("lb_endpoints");
        for (GrpcAddress server : settings.servers()) {
            putAddress(
                    endpoints.addObject().putObject("endpoint"), server.host().text(), server.port());
        }
        // Without pings, Envoy would not notice a node that disappears without closing its connections.
        cluster.putObject("typed_extension_protocol_options")
                .putObject("envoy.extensions.upstreams.http.v3.HttpProtocolOptions")
                .put("@type", EXTENSIONS + "upstreams.http.v3.HttpProtocolOptions")
                .putObject("explicit_http_config")
                .putObject("http2_protocol_options")
                .putObject("connection_keepalive")
                .put("interval", "30s")
                .put("timeout", "5s");
        ClientTls tls = settings.tls();
        if (tls != null) {
            putTls(cluster.putObject("transport_socket"), tls);
        }
    }

    private void putTls(ObjectNode socket, ClientTls tls) {
        Path roots = tls.roots()
                .orElseThrow(() -> new IllegalArgumentException(
                        "ca: system (expected for Envoy: a PEM file, such as /etc/ssl/certs/ca-certificates.crt)"));
        ObjectNode upstream =
                putExtension(socket, "envoy.transport_sockets.tls", "transport_sockets.tls.v3.UpstreamTlsContext");
        List<GrpcAddress> servers = settings.servers();
        if (servers.size() == 1 && !servers.get(0).host().isIp()) {
            upstream.put("sni", servers.get(0).certificateName());
        }
        ObjectNode context = upstream.putObject("common_tls_context");
        context.putObject("tls_params").put("tls_maximum_protocol_version", "TLSv1_3");
        context.putArray("alpn_protocols").add("h2");
        ObjectNode validation = context.putObject("validation_context");
        putFile(validation, "trusted_ca", roots);
        // Envoy checks no host name by default, and would accept any certificate of the CA, such as that of another
        // client.
        ArrayNode names = validation.putArray("match_typed_subject_alt_names");
        for (GrpcAddress server : servers) {
            names.addObject()
                    .put("san_type", server.host().isIp() ? "IP_ADDRESS" : "DNS")
                    .putObject("matcher")
                    .put("exact", server.certificateName());
        }
        tls.certificate().ifPresent(chain -> {
            ObjectNode certificate = context.putArray("tls_certificates").addObject();
            putFile(certificate, "certificate_chain", chain);
            putFile(certificate, "private_key", tls.key().orElse(chain));
        });
    }

    /** Makes an object an extension of Envoy, and returns the extension's configuration. */
    private static ObjectNode putExtension(ObjectNode extension, String name, String type) {
        return extension.put("name", name).putObject("typed_config").put("@type", EXTENSIONS + type);
    }

    private static void putAdsSource(ObjectNode parent, String field) {
        parent.putObject(field).put("resource_api_version", "V3").putObject("ads");
    }

    private static void putAddress(ObjectNode parent, String host, int port) {
        parent.putObject("address")
                .putObject("socket_address")
                .put("address", host)
                .put("port_value", port);
    }

    private static void putFile(ObjectNode parent, String field, Path file) {
        parent.putObject(field).put("filename", pathOf(file));
    }
}
