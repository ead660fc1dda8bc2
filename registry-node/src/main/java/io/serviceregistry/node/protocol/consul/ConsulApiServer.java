package io.serviceregistry.node.protocol.consul;

import com.linecorp.armeria.common.HttpResponse;
import io.serviceregistry.node.api.operation.RegistrationOperations;
import io.serviceregistry.node.config.section.ConsulConfig;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.feed.TopicWaiters;
import io.serviceregistry.node.net.listener.ProtocolServer;
import io.serviceregistry.node.protocol.common.ProtocolContext;
import io.serviceregistry.node.protocol.common.RateLimitedLog;
import io.serviceregistry.node.protocol.consul.catalog.BlockingQueryNotifier;
import io.serviceregistry.node.protocol.consul.catalog.BlockingQueryTopic;
import io.serviceregistry.node.protocol.consul.catalog.BlockingQueryWaiters;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalogCache;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalogUpdater;
import io.serviceregistry.node.protocol.consul.catalog.ConsulDatacenters;
import io.serviceregistry.node.protocol.consul.catalog.ConsulNodeSynchronizer;
import io.serviceregistry.node.protocol.consul.kv.ConsulKvStore;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import io.serviceregistry.node.protocol.http.HttpRoutes;
import io.serviceregistry.node.protocol.http.SharedResponseCache;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Assembles the components of the Consul-compatible API and owns their threads. An HTTP server serves its {@link #routes}. */
public final class ConsulApiServer implements ProtocolServer {
    private static final Logger LOG = LoggerFactory.getLogger(ConsulApiServer.class);

    /** Queue capacity of each response thread, in addition to one slot per blocking query, since these may all be woken at once. */
    private static final int MAX_QUEUED_RESPONSES = 10_000;

    /** A read of the catalog of one datacenter. */
    private interface CatalogRead {
        CompletableFuture<HttpResponse> serve(ConsulCatalogQueries queries, ConsulRequest call);
    }

    private final ConsulConfig config;
    private final ProtocolContext node;
    private final Function<String, ScheduledExecutorService> newScheduler;
    private final BiFunction<String, Integer, ExecutorService> newExecutor;
    private final List<ExecutorService> threads = new ArrayList<>();
    private final ScheduledExecutorService index;
    private final ConsulCatalogCache catalogs;
    private final BlockingQueryWaiters waiters;
    private final ConsulDatacenters datacenters;
    private final ConsulNodeSynchronizer synchronizer;
    private final DeferredCheckOutputs outputs = new DeferredCheckOutputs();
    private final Optional<ConsulKvStore> store;
    private final Executor costlyFilters;
    private final SharedResponseCache costlyResponses;
    private final ConsulRoutes routes;

    /** Creates the server without starting it. */
    public ConsulApiServer(ConsulConfig config, int maxWaiting, ProtocolContext node) {
        this(
                config,
                maxWaiting,
                node,
                name -> new ScheduledThreadPoolExecutor(1, node.threads().apply(name)),
                (name, capacity) -> new ThreadPoolExecutor(
                        1,
                        1,
                        0,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(capacity),
                        node.threads().apply(name)));
    }

    /**
     * Creates the server on the given executors, each of which must run one task at a time.
     *
     * @param newScheduler creates a scheduler with a name
     * @param newExecutor creates an executor with a name and a queue capacity
     */
    public ConsulApiServer(
            ConsulConfig config,
            int maxWaiting,
            ProtocolContext node,
            Function<String, ScheduledExecutorService> newScheduler,
            BiFunction<String, Integer, ExecutorService> newExecutor) {
        this.newScheduler = newScheduler;
        this.newExecutor = newExecutor;
        this.config = config;
        this.node = node;
        this.index = scheduler("consul-index");
        // Writes and heartbeats that have waited for the index continue on its thread.
        node.backlog().addPool(index);
        this.catalogs = new ConsulCatalogCache(
                node.operations().discovery().catalog(),
                false,
                config.protocol().namespace(),
                index);
        this.waiters = new BlockingQueryWaiters(maxWaiting);
        this.datacenters = new ConsulDatacenters(
                new ConsulDatacenters.Datacenter(config.datacenter(), catalogs, waiters),
                node.cluster().configuredId(),
                node.operations(),
                scheduler("consul-mirrors"),
                node.clock());
        this.synchronizer = new ConsulNodeSynchronizer(
                catalogs, node.operations().registrations(), node.consensus(), node.clock(), this::registryMillis);
        this.costlyFilters = responseExecutor("consul-filters", maxWaiting);
        this.costlyResponses = new SharedResponseCache(costlyFilters);
        this.store = node.operations().keys().isEnabled() ? Optional.of(newStore()) : Optional.empty();
        // The first matching operation wins. Writes come first, because the read agent/service/{id} also matches some
        // of their paths.
        this.routes = new ConsulRoutes(
                Stream.concat(writes(), reads(maxWaiting)).toList(),
                datacenters,
                new ConsulCallerNodes(
                        config.sharedNodeName(),
                        catalogs,
                        new ConsulWriteRetrier(catalogs, node.clock()),
                        node.operations().registrations(),
                        new RateLimitedLog(LOG::warn, node.clock())),
                node.clock(),
                costlyFilters);
        node.admission().whenStopping(datacenters::stop);
    }

    public HttpRoutes routes() {
        return routes;
    }

    @Override
    public void start() {
        ConsulCatalogUpdater updater = new ConsulCatalogUpdater(
                catalogs,
                synchronizer,
                node.operations().registrations(),
                node.consensus(),
                index,
                node.clock(),
                this::registryMillis);
        ConsulServers servers = new ConsulServers(node.cluster());
        AtomicReference<String> members = new AtomicReference<>(servers.version());
        Runnable afterUpdate = () -> {
            // The members are not in the catalog, so no revision shows their changes.
            String current = servers.version();
            if (!current.equals(members.getAndSet(current))) {
                waiters.wakeNodeLists();
            }
            updater.update();
        };
        BlockingQueryNotifier notifier = new BlockingQueryNotifier(catalogs, waiters, afterUpdate, index, node.clock());
        catalogs.start(() -> {
            notifier.onChange();
            datacenters.onLocalChange();
            store.ifPresent(ConsulKvStore::onCatalogChange);
        });
    }

    @Override
    public void close(Duration timeout) {
        threads.forEach(ExecutorService::shutdownNow);
    }

    public ConsulCatalogCache catalogs() {
        return catalogs;
    }

    int waiting() {
        return waiters.count();
    }

    private long registryMillis() {
        return node.operations().watches().now().state().timeMillis();
    }

    private Stream<ConsulOperation> writes() {
        ConsulWriteRetrier retrier = new ConsulWriteRetrier(catalogs, node.clock());
        RegistrationOperations registrations = node.operations().registrations();
        ConsulNodeHandler nodes = new ConsulNodeHandler(retrier, registrations, synchronizer);
        ConsulRegistrationHandler services = new ConsulRegistrationHandler(
                retrier, registrations, nodes, config, new RateLimitedLog(LOG::warn, node.clock()));
        ConsulCatalogHandler catalog = new ConsulCatalogHandler(retrier, services, nodes, datacenters, store);
        ConsulHeartbeatHandler heartbeats = new ConsulHeartbeatHandler(retrier, registrations, nodes, outputs);
        ConsulMaintenanceHandler maintenance = new ConsulMaintenanceHandler(
                retrier, registrations, node.operations().administration(), nodes);
        RejectedRegistrationLog rejections = new RejectedRegistrationLog(new RateLimitedLog(LOG::warn, node.clock()));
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

    private Stream<ConsulOperation> reads(int maxWaiting) {
        ConsulJsonBuilder jsonBuilder = new ConsulJsonBuilder(config.datacenter());
        ConsulResponses lookups = newResponseThread("consul-answers", maxWaiting);
        // Separate threads, so that lookups never wait behind full lists, and Spring's health indicator behind neither.
        ConsulResponses lists = newResponseThread("consul-lists", maxWaiting);
        ConsulResponses names = newResponseThread("consul-names", maxWaiting);
        ConsulBlockingQueries queries = new ConsulBlockingQueries(
                catalogs,
                waiters,
                topic -> topic.isWholeCatalog() ? lists : topic.equals(BlockingQueryTopic.NAMES) ? names : lookups,
                () -> node.consensus().leaderId().isPresent(),
                new ConsulServers(node.cluster()),
                new ConsulListPacer(node.clock()),
                node.random());
        ConsulJsonRowCache rows = new ConsulJsonRowCache();
        BiFunction<String, CatalogRead, ConsulOperation> catalog = (path, read) -> ConsulOperation.read(
                path,
                call -> datacenters.read(call, datacenter -> {
                    ConsulJsonBuilder format = new ConsulJsonBuilder(
                            datacenter.name(), !datacenters.peer(call).isEmpty());
                    return read.serve(
                            new ConsulCatalogQueries(queries.in(datacenter), format, rows, catalogs.namespace()), call);
                }));
        ConsulFailoverQueries failover =
                new ConsulFailoverQueries(node.operations().federation(), datacenters, queries, rows);
        ConsulAgentQueries agent =
                new ConsulAgentQueries(catalogs, queries.hasLeader(), lookups, jsonBuilder, waiters, outputs);
        ConsulClusterQueries cluster = new ConsulClusterQueries(
                node.operations().administration(), node.cluster(), catalogs, datacenters, lookups, config);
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
        return Stream.concat(ofServices, kv(queries).operations());
    }

    private ConsulKvApi kv(ConsulBlockingQueries queries) {
        if (store.isPresent()) {
            return ConsulKvApi.of(store.get());
        }
        if (config.bridge().isEmpty()) {
            return new EmptyKvApi(catalogs, queries, new RateLimitedLog(LOG::warn, node.clock()));
        }
        return new ForwardingKvApi(
                new ConsulForwardingClient(config.bridge().get(), scheduler("consul-forward")),
                catalogs,
                node.operations().registrations());
    }

    private ConsulKvStore newStore() {
        ConsulKvStore.Threads storeThreads = new ConsulKvStore.Threads(
                responseExecutor("consul-keys", TopicWaiters.MAX_WAITERS),
                responseExecutor("consul-key-lists", TopicWaiters.MAX_WAITERS),
                scheduler("consul-sessions"));
        return new ConsulKvStore(
                node.operations(), catalogs, node.consensus(), storeThreads, node.clock(), node.random());
    }

    private ConsulResponses newResponseThread(String name, int maxWaiting) {
        return new ConsulResponses(responseExecutor(name, maxWaiting), costlyResponses);
    }

    private Executor responseExecutor(String name, int maxWaiting) {
        ExecutorService thread = newExecutor.apply(name, maxWaiting + MAX_QUEUED_RESPONSES);
        threads.add(thread);
        return thread;
    }

    /** Creates a single-threaded scheduler. Its queue is bounded only by the number of requests in progress. */
    private ScheduledExecutorService scheduler(String name) {
        ScheduledExecutorService thread = newScheduler.apply(name);
        threads.add(thread);
        return thread;
    }
}
