package io.serviceregistry.node.boot;

import io.grpc.BindableService;
import io.serviceregistry.node.api.ApiOperations;
import io.serviceregistry.node.api.cluster.NodeHealth;
import io.serviceregistry.node.api.operation.DiagnosticOperations;
import io.serviceregistry.node.boot.threads.NodeThreads;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.section.OidcConfig;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.metrics.MetricHistory;
import io.serviceregistry.node.metrics.NodeMetrics;
import io.serviceregistry.node.metrics.RequestMetrics;
import io.serviceregistry.node.metrics.SlowRequestLog;
import io.serviceregistry.node.net.listener.ListenerSettings;
import io.serviceregistry.node.net.listener.PortInUseException;
import io.serviceregistry.node.net.listener.ProtocolServer;
import io.serviceregistry.node.protocol.common.ProtocolContext;
import io.serviceregistry.node.protocol.grpc.CallExecutorSelector;
import io.serviceregistry.node.protocol.grpc.GrpcServer;
import io.serviceregistry.node.protocol.grpc.InProcessGrpcInvoker;
import io.serviceregistry.node.protocol.grpc.InstrumentedGrpcService;
import io.serviceregistry.node.protocol.grpc.service.PublicGrpcServices;
import io.serviceregistry.node.protocol.http.CrossOriginPolicy;
import io.serviceregistry.node.protocol.http.HttpRoutes;
import io.serviceregistry.node.protocol.http.MemoryLimitedRequests;
import io.serviceregistry.node.protocol.http.MemoryLimitedResponses;
import io.serviceregistry.node.protocol.http.NodeHealthRoutes;
import io.serviceregistry.node.protocol.http.ResponseCompression;
import io.serviceregistry.node.protocol.prometheus.MetricHistoryRoutes;
import io.serviceregistry.node.protocol.prometheus.MetricsRoutes;
import io.serviceregistry.node.protocol.prometheus.MetricsScraper;
import io.serviceregistry.node.protocol.prometheus.ScrapeTargetRoutes;
import io.serviceregistry.node.protocol.rest.RestRoutes;
import io.serviceregistry.node.protocol.simple.SimpleApiRoutes;
import io.serviceregistry.node.protocol.ui.UiDataRoutes;
import io.serviceregistry.node.protocol.ui.UiRoutes;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/** Builds a node's servers for clients: gRPC, HTTP and each enabled {@link OptionalProtocol}. All call the same API operations. */
record ClientProtocolServers(NodeComponents node, ApiOperations operations, NodeMetrics metrics) {
    private static final int REST_HEAP_DIVISOR = 64;

    /** Starts a server, and registers it to be stopped with the node. */
    interface ServerStarter {
        void open(ProtocolServer server) throws IOException, PortInUseException;
    }

    /** Builds and starts the enabled servers. The gRPC port is listening before any class of the HTTP server is loaded. */
    void startAll(ServerStarter starter) throws IOException, PortInUseException {
        NodeConfig config = node.config;
        RequestMetrics calls = new RequestMetrics(
                metrics,
                node.admission::callerName,
                node.auth.consumers().requests(),
                new SlowRequestLog(
                        config.log().slowRequest(), LoggerFactory.getLogger(SlowRequestLog.class)::warn, node.clock));
        MetricsScraper scraper =
                new MetricsScraper(metrics, node.admission::view, node.auth.consumers()::isInUse, node.clock);
        DiagnosticOperations diagnostics = new DiagnosticOperations(
                node.admission,
                new DiagnosticReports(config, node.roster, node.admission::view, scraper, node.threads.scrapes())
                        ::collect);
        List<BindableService> api = PublicGrpcServices.of(
                operations,
                diagnostics,
                node.admission,
                node.roster,
                node.consensus,
                node.threads.backups(),
                node.threads.rpc(),
                OptionalProtocol::validateImport);
        List<BindableService> services = new ArrayList<>(api);
        for (var protocol : OptionalProtocol.enabledIn(config, OptionalProtocol.OnGrpc.class)) {
            services.add(protocol.serving().apply(this));
        }
        starter.open(new GrpcServer(
                ListenerSettings.forClients(config, node.tls, node.quotas),
                services.stream()
                        .<BindableService>map(service -> new InstrumentedGrpcService(service, calls, node.clock))
                        .toList(),
                config.limits(),
                node.admission,
                node.responses,
                new CallExecutorSelector(
                        node.threads.rpcRenewals(), node.threads.rpc(), operations.registrations()::pendingWrites)));
        List<ProtocolServer> servers = new ArrayList<>();
        HttpServersBuilder http = new HttpServersBuilder(config, node.tls, node.quotas);
        http.add(() -> routes(
                context(calls),
                api,
                new MetricsRoutes(diagnostics, scraper, node.threads.metrics()),
                metricHistory(),
                node.tls.mode(),
                config.ui().oidc(),
                node.threads.searches(),
                node.self::health,
                node.stalls::failure));
        for (var protocol : OptionalProtocol.enabledIn(config, OptionalProtocol.OnHttp.class)) {
            http.add(protocol.api(), protocol.routes().apply(context(calls), servers::add));
        }
        servers.addAll(http.build(
                List.of(
                        new CrossOriginPolicy(
                                node.roster,
                                node.tls.mode(),
                                config.ui(),
                                () -> node.auth
                                        .effectiveAccess(node.admission.view())
                                        .enforced()),
                        new MemoryLimitedRequests(node.admission, node.threads.bodies()),
                        new MemoryLimitedResponses(node.responses),
                        new ResponseCompression(node.threads.compression())),
                calls));
        for (var protocol : OptionalProtocol.enabledIn(config, OptionalProtocol.OnSocket.class)) {
            ListenerSettings port = ListenerSettings.forProtocol(config, protocol.api(), node.tls, node.quotas);
            servers.add(protocol.serving().apply(port, context(calls)));
        }
        for (ProtocolServer server : servers) {
            starter.open(server);
        }
    }

    private ProtocolContext context(RequestMetrics calls) {
        return new ProtocolContext(
                operations,
                node.admission,
                node.roster,
                node.consensus,
                node.responses,
                node.quotas.clients().backlog(),
                calls,
                node.clock,
                task -> NodeThreads.named(node.config.node().id() + '-' + task),
                node.threads.rpc(),
                node.threads.scrapes(),
                new Random(new SecureRandom().nextLong()));
    }

    /** Returns the routes of the main HTTP port, apart from those of optional protocols. */
    static List<HttpRoutes> routes(
            ProtocolContext node,
            List<BindableService> api,
            MetricsRoutes metricsRoutes,
            MetricHistory history,
            NodeTlsMode tls,
            Optional<OidcConfig> oidc,
            Executor searches,
            Supplier<NodeHealth> health,
            Supplier<Optional<String>> failure) {
        ApiOperations operations = node.operations();
        return List.of(
                new NodeHealthRoutes(health, failure),
                metricsRoutes,
                new ScrapeTargetRoutes(operations.discovery(), node.background()),
                new RestRoutes(
                        new InProcessGrpcInvoker(api, maxRestResponseBytes()),
                        node.cluster().id(),
                        node.rpc(),
                        new SecureRandom()),
                new SimpleApiRoutes(operations.registrations(), operations.discovery(), health, node.random()),
                new UiRoutes(node.cluster(), tls, oidc),
                new UiDataRoutes(operations.discovery().catalog(), operations.consumers(), searches, node.clock()),
                new MetricHistoryRoutes(operations.status(), history));
    }

    private MetricHistory metricHistory() {
        MetricHistory history = new MetricHistory(
                metrics, node::isReady, () -> node.admission.view().image().instances(), node.clock);
        var unused = node.threads.timer().scheduleWithFixedDelay(history::tick, 0, 1, TimeUnit.SECONDS);
        return history;
    }

    /**
     * Returns the maximum encoded size of a response that the REST API converts to JSON. Each thread may convert one at a time, and
     * together they must leave most of the heap to the registry.
     */
    private static int maxRestResponseBytes() {
        return (int) Math.min(Integer.MAX_VALUE, Runtime.getRuntime().maxMemory() / REST_HEAP_DIVISOR);
    }
}
