package io.serviceregistry.node.boot;

import io.grpc.BindableService;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.section.CompatApiConfig;
import io.serviceregistry.node.config.value.ServerUrl;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.ProtocolSpecificData;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.migration.bridge.BridgeRegistryAccess;
import io.serviceregistry.node.migration.bridge.BridgeThread;
import io.serviceregistry.node.migration.consul.ConsulBridge;
import io.serviceregistry.node.migration.eureka.EurekaBridge;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.net.listener.ListenerSettings;
import io.serviceregistry.node.net.listener.ProtocolServer;
import io.serviceregistry.node.protocol.common.ProtocolContext;
import io.serviceregistry.node.protocol.consul.ConsulApiServer;
import io.serviceregistry.node.protocol.consul.model.ConsulImportValidator;
import io.serviceregistry.node.protocol.dns.DnsServer;
import io.serviceregistry.node.protocol.eureka.EurekaContext;
import io.serviceregistry.node.protocol.eureka.EurekaListPreparer;
import io.serviceregistry.node.protocol.eureka.EurekaRoutes;
import io.serviceregistry.node.protocol.eureka.EurekaThreads;
import io.serviceregistry.node.protocol.eureka.model.EurekaListEntry;
import io.serviceregistry.node.protocol.eureka.model.EurekaMapper;
import io.serviceregistry.node.protocol.http.HttpRoutes;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A client protocol that the configuration can enable. {@link ClientProtocolServers} and {@link WaitingNode} build their servers from the
 * list in {@link #enabledIn}.
 */
sealed interface OptionalProtocol {

    /** Returns the enabled protocols of one kind. The entries use lambdas, because a method reference would load a disabled protocol's class. */
    static <P extends OptionalProtocol> List<P> enabledIn(NodeConfig config, Class<P> kind) {
        Stream<OptionalProtocol> all = Stream.of(
                new OnHttp(config.consul().protocol(), (node, servers) -> consul(config, node, servers)),
                new OnHttp(config.eureka().protocol(), (node, servers) -> eureka(config, node, servers)),
                new OnSocket(
                        config.dns().protocol(),
                        (port, node) -> DnsServer.serving(port, config, node),
                        (port, responses) -> DnsServer.waiting(port, config.dns(), responses)),
                new OnGrpc(
                        config.xds().enabled(),
                        servers -> XdsWiring.start(servers),
                        cause -> XdsWiring.rejecting(cause)));
        return all.filter(protocol -> kind.isInstance(protocol) && protocol.enabled())
                .map(kind::cast)
                .toList();
    }

    /** Validates the protocol-specific data of an instance from a backup. The protocol may be enabled only on other nodes. */
    static ProtocolSpecificData validateImport(InstanceSpec spec, CatalogView view) {
        return switch (spec.origin().protocol()) {
            case "consul" -> ConsulImportValidator.validate(spec, view);
            case "eureka" -> EurekaMapper.validateImport(spec);
            default ->
                throw new FieldValidationException(
                        "instance.protocol", spec.origin().protocol(), "consul or eureka");
        };
    }

    boolean enabled();

    /**
     * A protocol on the main HTTP port or a dedicated one. A waiting node responds to its requests with 503.
     *
     * @param routes creates the routes, and passes the components that start and stop with the node to the consumer
     */
    record OnHttp(CompatApiConfig api, BiFunction<ProtocolContext, Consumer<ProtocolServer>, HttpRoutes> routes)
            implements OptionalProtocol {
        @Override
        public boolean enabled() {
            return api.enabled();
        }
    }

    /** A protocol that opens its own sockets. The {@code waiting} server rejects every request, so that clients try another node. */
    record OnSocket(
            CompatApiConfig api,
            BiFunction<ListenerSettings, ProtocolContext, ProtocolServer> serving,
            BiFunction<ListenerSettings, ResponseMemoryPool, ProtocolServer> waiting)
            implements OptionalProtocol {
        @Override
        public boolean enabled() {
            return api.enabled();
        }
    }

    /** A service on the gRPC port. The {@code waiting} service rejects every call with the supplied exception. */
    record OnGrpc(
            boolean enabled,
            Function<ClientProtocolServers, BindableService> serving,
            Function<Supplier<NotServingException>, BindableService> waiting)
            implements OptionalProtocol {}

    private static HttpRoutes consul(NodeConfig config, ProtocolContext node, Consumer<ProtocolServer> servers) {
        var consul = new ConsulApiServer(config.consul(), config.watch().maxWatches(), node);
        servers.accept(consul);
        config.consul().bridge().ifPresent(url -> {
            ConsulBridge bridge = new ConsulBridge(url, consul.catalogs(), BridgeRegistryAccess.of(node));
            servers.accept(
                    new BridgeThread(node.threads().apply("consul-bridge"), ConsulBridge.INTERVAL, bridge::runRound));
        });
        return consul.routes();
    }

    private static HttpRoutes eureka(NodeConfig config, ProtocolContext node, Consumer<ProtocolServer> servers) {
        String namespace = config.eureka().protocol().namespace();
        var context = new EurekaContext(node.cluster().configuredId(), namespace, node.operations(), node.clock());
        // Each thread queues one task per distinct fetch.
        Function<String, Executor> newThread = name -> {
            var thread = Executors.newSingleThreadExecutor(node.threads().apply(name));
            servers.accept(timeout -> thread.shutdownNow());
            return thread;
        };
        var listThread =
                Executors.newSingleThreadScheduledExecutor(node.threads().apply("eureka"));
        var threads = new EurekaThreads(listThread, newThread.apply("eureka-lookups"), newThread.apply("eureka-vips"));
        Consumer<EurekaListEntry> forwardToPeers = instance -> {};
        for (ServerUrl url : config.eureka().peers()) {
            EurekaBridge bridge = new EurekaBridge(url, namespace, BridgeRegistryAccess.of(node));
            servers.accept(new BridgeThread(node.threads().apply("eureka"), EurekaBridge.INTERVAL, bridge::runRound));
            forwardToPeers = forwardToPeers.andThen(bridge::forward);
        }
        var routes = new EurekaRoutes(context, forwardToPeers, node.rpc(), threads);
        servers.accept(new EurekaListPreparer(listThread, routes::prepareFullList));
        return routes;
    }
}
