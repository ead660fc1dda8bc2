package io.serviceregistry.node.protocol.consul;

import io.serviceregistry.node.config.section.ConsulConfig;
import io.serviceregistry.node.feed.TopicWaiters;
import io.serviceregistry.node.net.listener.ProtocolServer;
import io.serviceregistry.node.protocol.common.ProtocolContext;
import io.serviceregistry.node.protocol.common.RateLimitedLog;
import io.serviceregistry.node.protocol.consul.catalog.BlockingQueryWaiters;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalogCache;
import io.serviceregistry.node.protocol.consul.kv.ConsulKvStore;
import io.serviceregistry.node.protocol.http.HttpRoutes;
import io.serviceregistry.node.protocol.http.SharedResponseCache;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Assembles the components of the Consul-compatible API and owns their threads. An HTTP server serves its {@link #routes}. */
public final class ConsulApiServer implements ProtocolServer {
    private static final Logger LOG = LoggerFactory.getLogger(ConsulApiServer.class);

    /** Queue capacity of each response thread, in addition to one slot per blocking query, since these may all be woken at once. */
    private static final int MAX_QUEUED_RESPONSES = 10_000;

    /** A catalog uses one thread at a time, so the seconds that it takes to index a large namespace do not delay the others. */
    private static final int OTHER_CATALOG_THREADS = 4;

    private final Function<String, ScheduledExecutorService> newScheduler;
    private final BiFunction<String, Integer, ExecutorService> newExecutor;
    private final List<ExecutorService> threads = new ArrayList<>();
    private final BlockingQueryWaiters waiters;
    private final ConsulNamespaces namespaces;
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
                        node.threads().apply(name)),
                Executors.newFixedThreadPool(
                        OTHER_CATALOG_THREADS, node.threads().apply("consul-namespaces")));
    }

    /**
     * Creates the server on the given executors. Each of those that it creates must run one task at a time.
     *
     * @param newScheduler creates a scheduler with a name
     * @param newExecutor creates an executor with a name and a queue capacity
     * @param otherCatalogs see {@link ConsulNamespace.Shared}
     */
    public ConsulApiServer(
            ConsulConfig config,
            int maxWaiting,
            ProtocolContext node,
            Function<String, ScheduledExecutorService> newScheduler,
            BiFunction<String, Integer, ExecutorService> newExecutor,
            ExecutorService otherCatalogs) {
        this.newScheduler = newScheduler;
        this.newExecutor = newExecutor;
        ScheduledExecutorService index = scheduler("consul-index");
        // Writes and heartbeats that have waited for the index continue on its thread.
        node.backlog().addPool(index);
        this.waiters = new BlockingQueryWaiters(maxWaiting);
        threads.add(otherCatalogs);
        Executor costlyFilters = responseExecutor("consul-filters", maxWaiting);
        SharedResponseCache costlyResponses = new SharedResponseCache(costlyFilters);
        Function<String, ConsulResponses> responses =
                name -> new ConsulResponses(responseExecutor(name, maxWaiting), costlyResponses);
        ConsulNamespace.Shared shared = new ConsulNamespace.Shared(
                config,
                node,
                index,
                otherCatalogs,
                scheduler("consul-mirrors"),
                new ConsulKvStore.Threads(
                        responseExecutor("consul-keys", TopicWaiters.MAX_WAITERS),
                        responseExecutor("consul-key-lists", TopicWaiters.MAX_WAITERS),
                        scheduler("consul-sessions")),
                responses.apply("consul-answers"),
                responses.apply("consul-lists"),
                responses.apply("consul-names"),
                waiters,
                new ConsulJsonRowCache(),
                new ConsulListPacer(node.clock()),
                new DeferredCheckOutputs(),
                new RateLimitedLog(LOG::warn, node.clock()),
                new RejectedRegistrationLog(new RateLimitedLog(LOG::warn, node.clock())));
        this.namespaces = new ConsulNamespaces(
                shared,
                config.bridge()
                        .filter(bridge -> !node.operations().keys().isEnabled())
                        .map(bridge -> new ConsulForwardingClient(bridge, scheduler("consul-forward"))));
        this.routes = new ConsulRoutes(namespaces, node.clock(), costlyFilters);
        node.admission().whenStopping(namespaces::stop);
    }

    public HttpRoutes routes() {
        return routes;
    }

    @Override
    public void start() {
        namespaces.start();
    }

    @Override
    public void close(Duration timeout) {
        threads.forEach(ExecutorService::shutdownNow);
    }

    /** Returns the catalog of {@code consul.namespace}. */
    public ConsulCatalogCache catalogs() {
        return namespaces.configured().catalogs();
    }

    int openNamespaces() {
        return namespaces.count();
    }

    int waiting() {
        return waiters.count();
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
