package io.serviceregistry.node.boot;

import io.grpc.BindableService;
import io.serviceregistry.node.api.ApiOperations;
import io.serviceregistry.node.api.operation.AdminOperations;
import io.serviceregistry.node.api.operation.AdmissionControl;
import io.serviceregistry.node.api.operation.DiagnosticOperations;
import io.serviceregistry.node.boot.threads.NodeThreads;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.config.value.ServerUrl;
import io.serviceregistry.node.metrics.MetricHistory;
import io.serviceregistry.node.metrics.NodeMetrics;
import io.serviceregistry.node.metrics.RequestMetrics;
import io.serviceregistry.node.migration.bridge.BridgeRegistryAccess;
import io.serviceregistry.node.migration.bridge.BridgeThread;
import io.serviceregistry.node.migration.consul.ConsulBridge;
import io.serviceregistry.node.migration.eureka.EurekaBridge;
import io.serviceregistry.node.mirror.MirrorSet;
import io.serviceregistry.node.net.limits.PortQuotas;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.net.listener.ListenerSettings;
import io.serviceregistry.node.net.listener.PortInUseException;
import io.serviceregistry.node.net.listener.ProtocolServer;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.protocol.consul.ConsulApiServer;
import io.serviceregistry.node.protocol.dns.DnsCatalogs;
import io.serviceregistry.node.protocol.dns.DnsServer;
import io.serviceregistry.node.protocol.eureka.EurekaApiServer;
import io.serviceregistry.node.protocol.eureka.EurekaContext;
import io.serviceregistry.node.protocol.eureka.model.EurekaListEntry;
import io.serviceregistry.node.protocol.grpc.CallExecutorSelector;
import io.serviceregistry.node.protocol.grpc.GrpcServer;
import io.serviceregistry.node.protocol.grpc.InProcessGrpcInvoker;
import io.serviceregistry.node.protocol.grpc.InstrumentedGrpcService;
import io.serviceregistry.node.protocol.grpc.service.PublicGrpcServices;
import io.serviceregistry.node.protocol.http.CrossOriginPolicy;
import io.serviceregistry.node.protocol.http.HttpRoutes;
import io.serviceregistry.node.protocol.http.MemoryLimitedResponses;
import io.serviceregistry.node.protocol.http.NodeHealthRoutes;
import io.serviceregistry.node.protocol.prometheus.MetricHistoryRoutes;
import io.serviceregistry.node.protocol.prometheus.MetricsRoutes;
import io.serviceregistry.node.protocol.prometheus.MetricsScraper;
import io.serviceregistry.node.protocol.prometheus.ScrapeTargetRoutes;
import io.serviceregistry.node.protocol.rest.RestRoutes;
import io.serviceregistry.node.protocol.simple.SimpleApiRoutes;
import io.serviceregistry.node.protocol.ui.UiDataRoutes;
import io.serviceregistry.node.protocol.ui.UiRoutes;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.time.Clock;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Builds a node's protocol servers for clients, which all call the same API operations. Add a new protocol in {@link #startAll}. */
record ClientProtocolServers(
        NodeConfig config,
        NodeTls tls,
        PortQuotas quotas,
        ClusterTopology cluster,
        ConsensusView consensus,
        ApiOperations operations,
        AdmissionControl admission,
        MirrorSet mirrors,
        ResponseMemoryPool responses,
        NodeMetrics metrics,
        Clock clock,
        NodeThreads threads) {
    private static final int REST_HEAP_DIVISOR = 64;

    /** Starts a server, and registers it to be stopped with the node. */
    interface ServerStarter {
        void open(ProtocolServer server) throws IOException, PortInUseException;
    }

    /** Builds and starts the enabled servers. The gRPC port is listening before any class of the HTTP server is loaded. */
    void startAll(ServerStarter starter) throws IOException, PortInUseException {
        RequestMetrics calls = new RequestMetrics(metrics);
        MetricsScraper scraper = new MetricsScraper(metrics, admission::view, clock);
        DiagnosticOperations diagnostics = new DiagnosticOperations(
                admission,
                new DiagnosticReports(config, cluster, admission::view, scraper, threads.scrapes())::collect);
        List<BindableService> api = PublicGrpcServices.of(
                operations, diagnostics, admission, cluster, consensus, threads.backups(), threads.rpc());
        List<BindableService> services = new ArrayList<>(api);
        if (config.xds().enabled()) {
            services.add(XdsWiring.start(
                    config.xds(),
                    operations,
                    admission,
                    mirrors,
                    config.cluster().id(),
                    metrics,
                    clock,
                    threads.xds()));
        }
        starter.open(new GrpcServer(
                ListenerSettings.forClients(config, tls, quotas),
                services.stream()
                        .<BindableService>map(service -> new InstrumentedGrpcService(service, calls, clock))
                        .toList(),
                config.limits(),
                admission,
                responses,
                new CallExecutorSelector(
                        threads.rpcRenewals(), threads.rpc(), operations.registrations()::pendingWrites)));
        List<ProtocolServer> servers = new ArrayList<>();
        HttpServersBuilder http = new HttpServersBuilder(config, tls, quotas);
        http.add(() -> routes(api, new MetricsRoutes(diagnostics, scraper, threads.scrapes())));
        http.add(config.consul().protocol(), () -> {
            ConsulApiServer consul = consul();
            servers.add(consul);
            config.consul().bridge().ifPresent(url -> {
                ConsulBridge bridge = new ConsulBridge(url, consul.catalogs(), localRegistry());
                servers.add(new BridgeThread(threadsNamed("consul-bridge"), ConsulBridge.INTERVAL, bridge::runRound));
            });
            return consul.routes();
        });
        if (config.eureka().protocol().enabled()) {
            EurekaApiServer eureka = eureka();
            servers.add(eureka);
            Consumer<EurekaListEntry> forwardToPeers = addEurekaBridges(servers);
            http.add(config.eureka().protocol(), () -> eureka.routes(forwardToPeers, threads.rpc()));
        }
        servers.addAll(http.build(
                List.of(new CrossOriginPolicy(cluster, tls.mode(), config.ui()), new MemoryLimitedResponses(responses)),
                calls));
        if (config.dns().protocol().enabled()) {
            servers.add(dns(calls));
        }
        for (ProtocolServer server : servers) {
            starter.open(server);
        }
    }

    private ProtocolServer dns(RequestMetrics calls) {
        return new DnsServer(
                ListenerSettings.forProtocol(config, config.dns().protocol(), tls, quotas),
                responses,
                config.dns(),
                config.self().http().orElse(config.self().grpc()).host(),
                new DnsCatalogs(operations.discovery().catalog(), operations.federation(), cluster.configuredId()),
                cluster::members,
                calls,
                clock,
                new Random(new SecureRandom().nextLong()),
                new SecureRandom(),
                threads.scrapes());
    }

    private List<HttpRoutes> routes(List<BindableService> api, MetricsRoutes metricsRoutes) {
        return List.of(
                new NodeHealthRoutes(operations.administration()::self),
                metricsRoutes,
                new ScrapeTargetRoutes(operations.discovery(), threads.scrapes()),
                new RestRoutes(
                        new InProcessGrpcInvoker(api, maxRestResponseBytes()),
                        cluster.id(),
                        threads.rpc(),
                        new SecureRandom()),
                new SimpleApiRoutes(
                        operations.registrations(),
                        operations.discovery(),
                        operations.administration()::self,
                        new Random(new SecureRandom().nextLong())),
                new UiRoutes(cluster, tls.mode()),
                new UiDataRoutes(operations.discovery().catalog(), threads.searches(), clock),
                metricHistory());
    }

    private HttpRoutes metricHistory() {
        AdminOperations admin = operations.administration();
        MetricHistory history = new MetricHistory(
                metrics, () -> admin.self().ready(), () -> admin.self().instances(), clock);
        var unused = threads.timer().scheduleWithFixedDelay(history::tick, 0, 1, TimeUnit.SECONDS);
        return new MetricHistoryRoutes(admin, history);
    }

    private ConsulApiServer consul() {
        return new ConsulApiServer(
                config.consul(),
                config.watch().maxWatches(),
                new ConsulApiServer.Dependencies(
                        operations,
                        admission,
                        cluster,
                        consensus,
                        clock,
                        this::threadsNamed,
                        new Random(new SecureRandom().nextLong())));
    }

    private EurekaApiServer eureka() {
        String namespace = config.eureka().protocol().namespace();
        return new EurekaApiServer(
                new EurekaContext(cluster.configuredId(), namespace, operations, clock), threadsNamed("eureka"));
    }

    /** Adds a bridge for each Eureka peer, and returns a consumer that forwards an instance to all of them. */
    private Consumer<EurekaListEntry> addEurekaBridges(List<ProtocolServer> servers) {
        Consumer<EurekaListEntry> forward = instance -> {};
        for (ServerUrl url : config.eureka().peers()) {
            EurekaBridge bridge =
                    new EurekaBridge(url, config.eureka().protocol().namespace(), localRegistry());
            servers.add(new BridgeThread(threadsNamed("eureka"), EurekaBridge.INTERVAL, bridge::runRound));
            forward = forward.andThen(bridge::forward);
        }
        return forward;
    }

    private BridgeRegistryAccess localRegistry() {
        return new BridgeRegistryAccess(
                cluster.configuredId(), operations, () -> consensus.isLeaderReady() ? consensus.readyTerm() : 0, clock);
    }

    private ThreadFactory threadsNamed(String task) {
        return NodeThreads.named(config.node().id() + '-' + task);
    }

    /**
     * Returns the maximum encoded size of a response that the REST API converts to JSON. Each thread may convert one at a time, and
     * together they must leave most of the heap to the registry.
     */
    private static int maxRestResponseBytes() {
        return (int) Math.min(Integer.MAX_VALUE, Runtime.getRuntime().maxMemory() / REST_HEAP_DIVISOR);
    }
}
