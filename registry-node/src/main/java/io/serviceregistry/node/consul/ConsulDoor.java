package io.serviceregistry.node.consul;

import io.serviceregistry.node.config.Cluster;
import io.serviceregistry.node.config.ConsulConfig;
import io.serviceregistry.node.core.model.CheckStatus;
import io.serviceregistry.node.door.Door;
import io.serviceregistry.node.http.HttpRoutes;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.service.AdmissionControl;
import io.serviceregistry.node.service.Registrations;
import io.serviceregistry.node.service.UseCases;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Assembles the components of the Consul-compatible API and owns their threads. An HTTP server serves its {@link #routes}. */
public final class ConsulDoor implements Door {
    private static final Logger LOG = LoggerFactory.getLogger(ConsulDoor.class);

    private static final long BRIDGE_EVERY_MILLIS = 1_000;

    /** Queue capacity of each response thread, in addition to one slot per blocking query, since these may all be woken at once. */
    private static final int MAX_WAITING_ANSWERS = 10_000;

    /**
     * The node components that the Consul API depends on.
     *
     * @param threads returns a thread factory for a given thread name
     * @param random must be thread-safe
     */
    public record Surroundings(
            UseCases useCases,
            AdmissionControl gate,
            Cluster cluster,
            ConsensusView consensus,
            Clock clock,
            Function<String, ThreadFactory> threads,
            RandomGenerator random) {}

    private final ConsulConfig config;
    private final Surroundings node;
    private final List<ExecutorService> threads = new ArrayList<>();
    private final ScheduledExecutorService index;
    private final Catalogs catalogs;
    private final Waits waits;
    private final ConsulRoutes routes;

    /** Creates the server without starting it. */
    public ConsulDoor(ConsulConfig config, int maxWaiting, Surroundings node) {
        this.config = config;
        this.node = node;
        this.index = scheduler("consul-index");
        this.catalogs = new Catalogs(
                node.useCases().watches().catalogReads(), config.door().namespace(), index);
        this.waits = new Waits(maxWaiting);
        // The first matching operation wins. Writes come first, because the read agent/service/{id} also matches some
        // of their paths.
        this.routes =
                new ConsulRoutes(Stream.concat(writes(), reads(maxWaiting)).toList(), config.datacenter());
        node.gate().whenStopping(waits::stop);
    }

    public HttpRoutes routes() {
        return routes;
    }

    @Override
    public void start() {
        TtlTimers timers = new TtlTimers(node.useCases().registrations(), node.consensus(), node.clock());
        IndexUpdater updater = new IndexUpdater(catalogs, waits, timers, index, node.clock());
        node.useCases().watches().catalogReads().onChange(updater::changed);
        updater.changed();
        config.bridge().ifPresent(url -> {
            Bridge bridge = bridge(new HttpAgent(url));
            var unused = scheduler("consul-bridge")
                    .scheduleWithFixedDelay(bridge::tick, 0, BRIDGE_EVERY_MILLIS, TimeUnit.MILLISECONDS);
        });
    }

    @Override
    public void close(Duration bound) {
        threads.forEach(ExecutorService::shutdownNow);
    }

    Bridge bridge(RemoteAgent agent) {
        return new Bridge(
                agent,
                catalogs,
                node.useCases().registrations(),
                node.cluster().configuredId(),
                node.consensus()::isLeaderReady,
                node.clock());
    }

    int waiting() {
        return waits.count();
    }

    private Stream<Operation> writes() {
        Attempts attempts = new Attempts(catalogs, node.clock());
        Registrations registrations = node.useCases().registrations();
        ServiceWrites services =
                new ServiceWrites(attempts, registrations, config, new RateLimitedLog(LOG::warn, node.clock()));
        Heartbeats heartbeats = new Heartbeats(attempts, registrations);
        MaintenanceWrites maintenance =
                new MaintenanceWrites(attempts, registrations, node.useCases().administration());
        Operation.Way put = Operation.Way.PUT;
        Operation.Way either = Operation.Way.PUT_OR_PYTHONS_GET;
        return Stream.of(
                Operation.write(put, "agent/service/register", services::register),
                Operation.write(either, "agent/service/deregister/", services::deregister),
                Operation.write(put, "agent/check/register", services::registerCheck),
                Operation.write(either, "agent/check/deregister/", services::deregisterCheck),
                Operation.write(either, "agent/check/pass/", call -> heartbeats.say(call, CheckStatus.PASSING)),
                Operation.write(either, "agent/check/warn/", call -> heartbeats.say(call, CheckStatus.WARNING)),
                Operation.write(either, "agent/check/fail/", call -> heartbeats.say(call, CheckStatus.CRITICAL)),
                Operation.write(put, "agent/check/update/", heartbeats::update),
                Operation.write(put, "agent/service/maintenance/", maintenance::ofService),
                Operation.write(put, "agent/maintenance", maintenance::ofNode),
                Operation.write(put, "catalog/register", services::registerInCatalog),
                Operation.write(put, "catalog/deregister", services::deregisterInCatalog));
    }

    private Stream<Operation> reads(int maxWaiting) {
        Shapes shapes = new Shapes(config.datacenter());
        Answers narrow = answers("consul-answers", maxWaiting);
        // Separate threads, so that lookups never wait behind full lists, and Spring's health indicator behind neither.
        Map<Topic, Answers> apart = Map.of(
                Topic.EVERYTHING,
                answers("consul-lists", maxWaiting),
                Topic.NAMES,
                answers("consul-names", maxWaiting));
        Queries queries = new Queries(
                catalogs,
                waits,
                topic -> apart.getOrDefault(topic, narrow),
                () -> node.consensus().leaderId().isPresent(),
                node.random());
        CatalogQueries catalog = new CatalogQueries(queries, shapes, new EncodedRows(shapes), catalogs.namespace());
        AgentQueries agent = new AgentQueries(catalogs, narrow, shapes);
        ClusterQueries cluster =
                new ClusterQueries(node.useCases().administration(), node.cluster(), config.datacenter());
        Stream<Operation> ofServices = Stream.of(
                Operation.read("agent/services", agent::services),
                Operation.read("agent/checks", agent::checks),
                Operation.read("agent/service/", agent::service),
                Operation.read("agent/health/service/id/", agent::healthById),
                Operation.read("agent/health/service/name/", agent::healthByName),
                Operation.read("agent/self", cluster::self),
                Operation.read("agent/members", cluster::members),
                Operation.read("status/leader", cluster::leader),
                Operation.read("status/peers", cluster::peers),
                Operation.read("catalog/datacenters", cluster::datacenters),
                Operation.read("catalog/services", catalog::services),
                Operation.read("catalog/service/", catalog::service),
                Operation.read("catalog/nodes", catalog::nodes),
                Operation.read("catalog/node/", catalog::node),
                Operation.read("health/service/", catalog::health),
                Operation.read("health/checks/", catalog::checks),
                Operation.read("health/node/", catalog::checksOfNode),
                Operation.read("health/state/", catalog::checksInState));
        return Stream.concat(ofServices, kv(queries).operations());
    }

    private KvApi kv(Queries queries) {
        if (config.bridge().isEmpty()) {
            return new EmptyKv(catalogs, queries, new RateLimitedLog(LOG::warn, node.clock()));
        }
        return new ForwardedKv(
                new ForwardingClient(config.bridge().get(), scheduler("consul-forward")),
                catalogs,
                node.useCases().registrations());
    }

    private Answers answers(String name, int maxWaiting) {
        ExecutorService thread = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(maxWaiting + MAX_WAITING_ANSWERS),
                node.threads().apply(name));
        threads.add(thread);
        return new Answers(thread);
    }

    /** Creates a single-threaded scheduler. Its queue is bounded only by the number of requests in progress. */
    private ScheduledExecutorService scheduler(String name) {
        ScheduledExecutorService thread =
                new ScheduledThreadPoolExecutor(1, node.threads().apply(name));
        threads.add(thread);
        return thread;
    }
}
