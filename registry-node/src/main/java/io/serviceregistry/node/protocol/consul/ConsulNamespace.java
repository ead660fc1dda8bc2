package io.serviceregistry.node.protocol.consul;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import io.serviceregistry.internal.consul.ConsulHeaders;
import io.serviceregistry.node.api.cluster.StateVersion;
import io.serviceregistry.node.api.operation.RegistrationOperations;
import io.serviceregistry.node.config.section.ConsulConfig;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.view.NamespaceSelector;
import io.serviceregistry.node.protocol.common.ProtocolContext;
import io.serviceregistry.node.protocol.common.RateLimitedLog;
import io.serviceregistry.node.protocol.consul.catalog.AuthorizedConsulCatalog;
import io.serviceregistry.node.protocol.consul.catalog.BlockingQueryNotifier;
import io.serviceregistry.node.protocol.consul.catalog.BlockingQueryTopic;
import io.serviceregistry.node.protocol.consul.catalog.BlockingQueryWaiters;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalogCache;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalogUpdater;
import io.serviceregistry.node.protocol.consul.catalog.ConsulDatacenters;
import io.serviceregistry.node.protocol.consul.catalog.ConsulNodeSynchronizer;
import io.serviceregistry.node.protocol.consul.kv.ConsulKvStore;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** The Consul API of one namespace, or of {@code *}: its catalog, its endpoints, and the tasks that expire its checks and sessions. Thread-safe. */
final class ConsulNamespace {

    /**
     * The threads, caches and limits that all namespaces share.
     *
     * @param index maintains the catalog of {@code consul.namespace}, and runs the timers and wakes the queries of all namespaces
     * @param otherCatalogs maintains the catalogs of the other namespaces
     * @param lookups builds responses. {@code lists} and {@code names} are separate, so that lookups never wait behind full lists, and
     *     Spring's health indicator behind neither
     */
    record Shared(
            ConsulConfig config,
            ProtocolContext node,
            ScheduledExecutorService index,
            Executor otherCatalogs,
            ScheduledExecutorService mirrors,
            ConsulKvStore.Threads storeThreads,
            ConsulResponses lookups,
            ConsulResponses lists,
            ConsulResponses names,
            BlockingQueryWaiters waiters,
            ConsulJsonRowCache rows,
            ConsulListPacer pacer,
            DeferredCheckOutputs outputs,
            RateLimitedLog warnings,
            RejectedRegistrationLog rejections) {}

    /** A read of the catalog of one datacenter. */
    private interface CatalogRead {
        CompletableFuture<HttpResponse> serve(ConsulCatalogQueries queries, ConsulRequest call);
    }

    private final Shared shared;
    private final ProtocolContext node;
    private final boolean isConfigured;
    private final ConsulServers servers;
    private final ConsulCatalogCache catalogs;
    private final BlockingQueryWaiters waiters;
    private final ConsulDatacenters datacenters;
    private final ConsulNodeSynchronizer synchronizer;
    private final ConsulCatalogUpdater updater;
    private final ConsulCallerNodes callerNodes;
    private final Optional<ConsulKvStore> store;
    private final ConsulBlockingQueries queries;
    private final List<ConsulOperation> operations;

    /**
     * Creates the API without starting it.
     *
     * @param forwarding the Consul that has the keys and sessions of the namespace, if the registry does not
     */
    ConsulNamespace(String name, Shared shared, Optional<ConsulForwardingClient> forwarding, ConsulNamespaces all) {
        ConsulConfig config = shared.config();
        this.shared = shared;
        this.node = shared.node();
        this.isConfigured = name.equals(config.protocol().namespace());
        RegistrationOperations registrations = node.operations().registrations();
        this.servers = new ConsulServers(node.cluster(), isConfigured);
        this.catalogs = new ConsulCatalogCache(
                node.operations().discovery().catalog(),
                false,
                name,
                isConfigured ? shared.index() : shared.otherCatalogs());
        this.waiters = shared.waiters().sibling();
        this.datacenters = new ConsulDatacenters(
                new ConsulDatacenters.Datacenter(config.datacenter(), catalogs, waiters),
                node.cluster().configuredId(),
                node.operations(),
                shared.mirrors(),
                node.clock());
        this.synchronizer = new ConsulNodeSynchronizer(
                catalogs, registrations, node.consensus(), node.clock(), this::registryMillis);
        this.updater = new ConsulCatalogUpdater(
                catalogs,
                synchronizer,
                registrations,
                node.consensus(),
                shared.index(),
                node.clock(),
                this::registryMillis);
        this.callerNodes = new ConsulCallerNodes(
                config.sharedNodeName(), catalogs, new ConsulWriteRetrier(catalogs, node.clock()), registrations);
        this.store = forwarding.isPresent()
                ? Optional.empty()
                : Optional.of(new ConsulKvStore(
                        node.operations(),
                        catalogs,
                        node.consensus(),
                        shared.storeThreads(),
                        node.clock(),
                        node.random(),
                        isConfigured ? all::onData : other -> {}));
        ConsulKvApi kv = store.map(ConsulKvApi::of)
                .orElseGet(() -> new ForwardingKvApi(forwarding.orElseThrow(), catalogs, registrations));
        ConsulJsonBuilder jsonBuilder = new ConsulJsonBuilder(config.datacenter(), false, isConfigured ? "" : name);
        this.queries = blockingQueries();
        this.operations = Stream.concat(writes(), reads(jsonBuilder, kv, all)).toList();
    }

    /** Starts the tasks. They run once the catalog is built, by an authorized read or by {@link #build}. */
    void start() {
        AtomicReference<String> members = new AtomicReference<>(servers.version());
        Runnable afterUpdate = () -> {
            // The members are not in the catalog, so no revision shows their changes.
            String current = servers.version();
            if (!current.equals(members.getAndSet(current))) {
                waiters.wakeNodeLists();
            }
            updater.update();
        };
        BlockingQueryNotifier notifier =
                new BlockingQueryNotifier(catalogs, waiters, afterUpdate, shared.index(), node.clock());
        // Only the configured namespace follows all changes, because it has to find the sessions of the others.
        catalogs.listen(isConfigured, () -> {
            notifier.onChange();
            datacenters.onLocalChange();
            store.ifPresent(ConsulKvStore::onCatalogChange);
        });
    }

    /** Builds the catalog in the background, unless it is built. */
    void build() {
        var unused = catalogs.atLeast(0);
    }

    /** Ends all blocking queries, and rejects new ones. */
    void stop() {
        datacenters.stop();
    }

    /** Ends the background work. No request may be in progress or follow. */
    void close() {
        updater.close();
        datacenters.close();
    }

    ConsulCatalogCache catalogs() {
        return catalogs;
    }

    /**
     * Returns the endpoints. The first match wins: writes come first, because {@code agent/service/ID} also matches some of their paths.
     */
    List<ConsulOperation> operations() {
        return operations;
    }

    /** Serves a request at one of the {@link #operations}. See {@link ConsulCallerNodes#serve} for {@code named}. */
    CompletableFuture<HttpResponse> serve(ConsulOperation endpoint, ConsulRequest call, boolean named) {
        requireSupportedTarget(endpoint, call);
        return callerNodes.serve(endpoint, call, named);
    }

    /** Returns the local catalog for a read of all namespaces, once it is as new as that of the read. */
    CompletableFuture<AllNamespacesQueries.Part> asPartOf(AuthorizedConsulCatalog all) {
        String name = catalogs.namespace();
        var named = new ConsulCatalogQueries(
                queries, new ConsulJsonBuilder(shared.config().datacenter(), false, name), shared.rows(), name);
        return catalogs.atLeast(StateVersion.of(all.catalog().view()).revision())
                .thenApply(catalog ->
                        new AllNamespacesQueries.Part(named, new AuthorizedConsulCatalog(catalog, all.readView())));
    }

    private void requireSupportedTarget(ConsulOperation operation, ConsulRequest call) {
        boolean readsMirrors = operation.readsMirrors() && !NamespaceSelector.isAll(catalogs.namespace());
        if (operation.method() == HttpMethod.GET && operation.path().startsWith("agent/")) {
            datacenters.requireKnown(call.parameter("dc")); // as in Consul, these reads always describe the local agent
        } else if (!readsMirrors) {
            datacenters.requireLocal(call.parameter("dc"));
        }
        if (!readsMirrors && !datacenters.peer(call).isEmpty()) {
            throw ConsulApiException.invalid("?peer is supported only for catalog, health and query reads: omit it");
        }
        ConsulHeaders.findUnsupportedScope(call::parameters, call.request().headers()::getAll)
                .ifPresent(error -> {
                    throw ConsulApiException.invalid(error);
                });
    }

    private long registryMillis() {
        return node.operations().watches().now().state().timeMillis();
    }

    private Stream<ConsulOperation> writes() {
        ConsulWriteRetrier retrier = new ConsulWriteRetrier(catalogs, node.clock());
        RegistrationOperations registrations = node.operations().registrations();
        ConsulNodeHandler nodes = new ConsulNodeHandler(retrier, registrations, synchronizer);
        ConsulRegistrationHandler services =
                new ConsulRegistrationHandler(retrier, registrations, nodes, shared.config(), shared.warnings());
        ConsulCatalogHandler catalog = new ConsulCatalogHandler(retrier, services, nodes, datacenters, store);
        ConsulHeartbeatHandler heartbeats = new ConsulHeartbeatHandler(retrier, registrations, nodes, shared.outputs());
        ConsulMaintenanceHandler maintenance = new ConsulMaintenanceHandler(
                retrier, registrations, node.operations().overrides(), nodes);
        RejectedRegistrationLog rejections = shared.rejections();
        ConsulOperation.Methods put = ConsulOperation.Methods.PUT;
        ConsulOperation.Methods putOrGet = ConsulOperation.Methods.PUT_OR_PYTHONS_GET;
        return Stream.of(
                ConsulOperation.write(put, "agent/service/register", rejections.around(services::register)),
                ConsulOperation.write(putOrGet, "agent/service/deregister/", services::deregister),
                ConsulOperation.write(put, "agent/check/register", rejections.around(services::registerCheck)),
                ConsulOperation.write(putOrGet, "agent/check/deregister/", services::deregisterCheck),
                ConsulOperation.write(
                        putOrGet, "agent/check/pass/", call -> heartbeats.setStatus(call, CheckStatus.PASSING)),
                ConsulOperation.write(
                        putOrGet, "agent/check/warn/", call -> heartbeats.setStatus(call, CheckStatus.WARNING)),
                ConsulOperation.write(
                        putOrGet, "agent/check/fail/", call -> heartbeats.setStatus(call, CheckStatus.CRITICAL)),
                ConsulOperation.write(put, "agent/check/update/", heartbeats::update),
                ConsulOperation.write(put, "agent/service/maintenance/", maintenance::setForService),
                ConsulOperation.write(put, "agent/maintenance", maintenance::setForNode),
                ConsulOperation.write(put, "agent/heartbeat", nodes::heartbeat),
                ConsulOperation.write(put, "agent/monitored", nodes::failUnmonitored),
                ConsulOperation.write(put, "agent/leave", nodes::leave),
                ConsulOperation.write(put, "catalog/register", rejections.around(catalog::register)),
                ConsulOperation.write(put, "catalog/deregister", catalog::deregister));
    }

    private ConsulBlockingQueries blockingQueries() {
        return new ConsulBlockingQueries(
                catalogs,
                waiters,
                topic -> topic.isWholeCatalog()
                        ? shared.lists()
                        : topic.equals(BlockingQueryTopic.NAMES) ? shared.names() : shared.lookups(),
                () -> node.consensus().leaderId().isPresent(),
                servers,
                shared.pacer(),
                node.random());
    }

    private Stream<ConsulOperation> reads(ConsulJsonBuilder jsonBuilder, ConsulKvApi kv, ConsulNamespaces all) {
        ConsulResponses lookups = shared.lookups();
        ConsulJsonRowCache rows = shared.rows();
        BiFunction<String, CatalogRead, ConsulOperation> catalog = (path, read) -> ConsulOperation.read(
                path,
                call -> datacenters.read(call, datacenter -> {
                    ConsulJsonBuilder format = jsonBuilder.in(
                            datacenter.name(), !datacenters.peer(call).isEmpty());
                    return read.serve(
                            new ConsulCatalogQueries(queries.in(datacenter), format, rows, catalogs.namespace()), call);
                }));
        ConsulFailoverQueries failover =
                new ConsulFailoverQueries(node.operations().federation(), datacenters, queries, rows, jsonBuilder);
        ConsulAgentQueries agent =
                new ConsulAgentQueries(catalogs, queries.hasLeader(), lookups, jsonBuilder, waiters, shared.outputs());
        ConsulClusterQueries cluster = new ConsulClusterQueries(
                node.operations().status(), node.cluster(), catalogs, datacenters, lookups, shared.config());
        Stream<ConsulOperation> ofServices = Stream.of(
                ConsulOperation.read("agent/services", agent::services),
                ConsulOperation.read("agent/checks", agent::checks),
                ConsulOperation.read("agent/service/", agent::service),
                ConsulOperation.read("agent/health/service/id/", agent::healthById),
                ConsulOperation.read("agent/health/service/name/", agent::healthByName),
                ConsulOperation.read("agent/self", cluster::self),
                ConsulOperation.read("agent/members", cluster::members),
                ConsulOperation.read("status/leader", cluster::leader),
                ConsulOperation.read("status/peers", cluster::peers),
                ConsulOperation.read("catalog/datacenters", cluster::datacenters),
                ConsulOperation.read(ConsulFailoverQueries.PATH, failover::execute),
                catalog.apply("catalog/services", ConsulCatalogQueries::services),
                catalog.apply("catalog/service/", ConsulCatalogQueries::service),
                catalog.apply("catalog/nodes", ConsulCatalogQueries::nodes),
                catalog.apply("catalog/node/", ConsulCatalogQueries::node),
                catalog.apply("catalog/node-services/", ConsulCatalogQueries::nodeServices),
                catalog.apply("catalog/connect/", ConsulCatalogQueries::connect),
                catalog.apply("health/connect/", ConsulCatalogQueries::connect),
                catalog.apply("health/service/", ConsulCatalogQueries::health),
                catalog.apply("health/checks/", ConsulCatalogQueries::checks),
                catalog.apply("health/node/", ConsulCatalogQueries::checksOfNode),
                catalog.apply(ConsulConsumers.ALL_CHECKS_ROUTE, ConsulCatalogQueries::checksInState));
        if (NamespaceSelector.isAll(catalogs.namespace())) {
            var joined = new AllNamespacesQueries(queries, all).endpoints();
            ofServices = ofServices.map(own ->
                    joined.containsKey(own.path()) ? ConsulOperation.read(own.path(), joined.get(own.path())) : own);
        }
        return Stream.concat(ofServices, kv.operations());
    }
}
