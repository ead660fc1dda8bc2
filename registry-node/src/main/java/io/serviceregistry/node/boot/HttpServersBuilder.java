package io.serviceregistry.node.boot;

import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.section.CompatApiConfig;
import io.serviceregistry.node.metrics.CallMetricsRecorder;
import io.serviceregistry.node.net.limits.PortQuotas;
import io.serviceregistry.node.net.listener.ListenerSettings;
import io.serviceregistry.node.net.listener.ProtocolServer;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.protocol.http.HttpRoutes;
import io.serviceregistry.node.protocol.http.HttpServer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Collects HTTP routes by port, and builds one server for each port. APIs that are configured with the same port share a server. */
final class HttpServersBuilder {
    private record PortRoutes(ListenerSettings listener, List<HttpRoutes> routes) {}

    private final NodeConfig config;
    private final NodeTls tls;
    private final PortQuotas quotas;
    private final Map<Integer, PortRoutes> byPort = new LinkedHashMap<>();

    HttpServersBuilder(NodeConfig config, NodeTls tls, PortQuotas quotas) {
        this.config = config;
        this.tls = tls;
        this.quotas = quotas;
    }

    /** Adds routes to the node's main HTTP port. Does nothing if the node has no HTTP port. */
    void add(Supplier<List<HttpRoutes>> routes) {
        ListenerSettings.forHttp(config, tls, quotas)
                .ifPresent(listener -> routesOn(listener).addAll(routes.get()));
    }

    /** Adds the routes of an API to its own port if it has one, and otherwise to the main HTTP port. */
    void add(CompatApiConfig api, HttpRoutes routes) {
        if (api.hasOwnPort()) {
            routesOn(ListenerSettings.forProtocol(config, api, tls, quotas)).add(routes);
        } else {
            add(() -> List.of(routes));
        }
    }

    /** Builds one server for each port. Every server applies {@code rules} before its own routes. */
    List<ProtocolServer> build(List<HttpRoutes> rules, CallMetricsRecorder calls) {
        return byPort.values().stream()
                .<ProtocolServer>map(port -> new HttpServer(
                        port.listener(),
                        Stream.concat(rules.stream(), port.routes().stream()).toList(),
                        config.limits(),
                        calls))
                .toList();
    }

    private List<HttpRoutes> routesOn(ListenerSettings listener) {
        return byPort.computeIfAbsent(listener.address().getPort(), port -> new PortRoutes(listener, new ArrayList<>()))
                .routes();
    }
}
